# Example Prometheus rules for the metrics of `evenkeel watch`. Adjust the thresholds to your clusters.
groups:
  - name: evenkeel
    rules:
      - alert: EvenkeelClusterCritical
        expr: evenkeel_cluster_level{level="critical"} == 1 unless ignoring (level) evenkeel_cluster_muted == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }} is critical"
      - alert: EvenkeelClusterUnhealthy
        expr: evenkeel_cluster_level{level=~"degraded|unknown"} == 1 unless ignoring (level) evenkeel_cluster_muted == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }} is {{ $labels.level }}"
      # The two rules above page. This one says what was found, and links to its explanation.
      - alert: EvenkeelFinding
        expr: evenkeel_findings{level=~"critical|degraded"} > 0 unless ignoring (code, level) evenkeel_cluster_muted == 1
        for: 2m
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.cluster }} has the finding {{ $labels.code }}"
          description: "Run: evenkeel explain {{ $labels.code }}"
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/docs/findings/{{ $labels.code | reReplaceAll "/.*" "" | reReplaceAll "^(access|assess|backup|discover|investigate|jobs|limit|logs|parts|platform|problem|safety|team|verify)$" "README" }}.md#{{ $labels.code | reReplaceAll "/" "" | toLower }}
      - alert: EvenkeelNoSuccessor
        expr: evenkeel_member_replaceable == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "No server could take over from {{ $labels.member }} in {{ $labels.cluster }}"
          runbook_url: https://github.com/evenkeel/evenkeel/blob/main/docs/findings/README.md#assessnosuccessor
      - alert: EvenkeelReplicationLag
        expr: evenkeel_member_lag_bytes > 256 * 1024 * 1024
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.member }} in {{ $labels.cluster }} lags by {{ $value | humanize1024 }}B"
      # A text file outlives the process that wrote it, so this rule uses the timestamp and not the age.
      - alert: EvenkeelPollsStopped
        expr: time() - evenkeel_last_poll_timestamp_seconds > 900
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }} has not been polled for 15 minutes"
      - alert: EvenkeelCannotKeepUp
        expr: max by (instance) (evenkeel_poll_delay_seconds) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "evenkeel watch on {{ $labels.instance }} polls {{ $value | humanizeDuration }} late"
      - alert: EvenkeelWatchDown
        expr: up{job="evenkeel"} == 0 or absent(evenkeel_cluster_level)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: evenkeel watch is not reporting
      - alert: EvenkeelAlertChannelFailing
        expr: evenkeel_alert_channel_failing == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Alerts are not reaching {{ $labels.channel }}"
      - alert: EvenkeelOwnFault
        expr: evenkeel_own_fault{kind!="channel-failing"} == 1
        labels:
          severity: '{{ if eq $labels.level "critical" }}critical{{ else }}warning{{ end }}'
        annotations:
          summary: "Evenkeel on {{ $labels.instance }} has a fault of its own: {{ $labels.kind }} {{ $labels.subject }}"
