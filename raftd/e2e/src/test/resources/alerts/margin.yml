rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      # The leader changes while a voter is down.
      - {series: 'raftd_margin_voters{job="thin", instance="1"}', values: 0x5 stale}
      - {series: 'raftd_margin_voters{job="thin", instance="2"}', values: _x6 0x20}
      - {series: 'raftd_voters{job="thin", instance="1"}', values: 3x30}
      - {series: 'raftd_voters{job="thin", instance="2"}', values: 3x30}
      - {series: 'raftd_margin_voters{job="restarted", instance="1"}', values: 0x5 1x20}
      - {series: 'raftd_voters{job="restarted", instance="1"}', values: 3x30}
      - {series: 'raftd_margin_voters{job="single", instance="1"}', values: 0x30}
      - {series: 'raftd_voters{job="single", instance="1"}', values: 1x30}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="RaftdNoMargin", job="thin"}', value: 1}
