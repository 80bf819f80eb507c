rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      # One member is down, one is gone, and one runs.
      - {series: 'up{job="store", namespace="a", instance="1", pod="1"}', values: 1x5 0x1500}
      - {series: 'raftd_has_leader{job="store", namespace="a", instance="1", pod="1"}', values: 1x5 stale}
      - {series: 'up{job="store", namespace="a", instance="2", pod="2"}', values: 1x5 stale}
      - {series: 'raftd_has_leader{job="store", namespace="a", instance="2", pod="2"}', values: 1x5 stale}
      - {series: 'up{job="store", namespace="a", instance="3", pod="3"}', values: 1x1505}
      - {series: 'raftd_has_leader{job="store", namespace="a", instance="3", pod="3"}', values: 1x1505}
      # The same job in another namespace stays down.
      - {series: 'up{job="store", namespace="b", instance="1"}', values: 1x5 0x1500}
      - {series: 'raftd_has_leader{job="store", namespace="b", instance="1"}', values: 1x5 stale}
      - {series: 'up{job="returns", instance="1"}', values: 1x5 0x9 1x1500}
      - {series: 'raftd_has_leader{job="returns", instance="1"}', values: 1x5 stale _x9 1x1500}
      - {series: 'up{job="gone", instance="1"}', values: 1x5 stale}
      - {series: 'raftd_has_leader{job="gone", instance="1"}', values: 1x5 stale}
      # These members have waited since their first start, and answer /metrics with 503.
      - {series: 'up{job="raftd-new", instance="1"}', values: 0x1505}
      - {series: 'up{job="raftd-new", instance="2"}', values: 0x1505}
      # Other programs.
      - {series: 'up{job="node", instance="1"}', values: 1x5 0x1500}
      - {series: 'up{job="raftd-proxy", instance="1"}', values: 1x1505}
    promql_expr_test:
      - expr: &firing count by (alertname, job, namespace) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - &new {labels: '{alertname="RaftdAllMembersDown", job="raftd-new"}', value: 1}
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - *new
          - &down {labels: '{alertname="RaftdAllMembersDown", job="store", namespace="b"}', value: 1}
          - {labels: '{alertname="RaftdAllMembersDown", job="returns"}', value: 1}
          - &gone {labels: '{alertname="RaftdClusterMissing", job="gone"}', value: 1}
      - expr: *firing
        eval_time: 16m
        exp_samples: [*new, *down, *gone]
      - expr: *firing
        eval_time: 25h
        exp_samples: [*new, *down]
