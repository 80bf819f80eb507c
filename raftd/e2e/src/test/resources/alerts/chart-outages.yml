rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      # The release has no pods, then waiting ones, then running ones, and then none again. Another release is healthy.
      - {series: 'up{job="db/store", namespace="db", instance="0"}', values: _x10 0x9 1x9 stale}
      - {series: 'raftd_has_leader{job="db/store", namespace="db", instance="0"}', values: _x20 1x9 stale}
      - {series: 'up{job="db/raftd", namespace="db", instance="0"}', values: 1x40}
      - {series: 'raftd_has_leader{job="db/raftd", namespace="db", instance="0"}', values: 1x40}
    promql_expr_test:
      - expr: &firing count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: &missing [{labels: '{alertname="RaftdClusterMissing", job="db/store"}', value: 1}]
      - expr: *firing
        eval_time: 19m
        exp_samples: [{labels: '{alertname="RaftdAllMembersDown", job="db/store"}', value: 1}]
      - expr: *firing
        eval_time: 29m
        exp_samples: []
      - expr: *firing
        eval_time: 39m
        exp_samples: *missing
