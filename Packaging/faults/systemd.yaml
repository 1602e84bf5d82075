# Faults for a cluster of docs/operate/production.md: `ssh NODE` logs in as root, without a prompt.
# Each undo also succeeds if its fault is not in force. See docs/reference/cluster/chaos.md.
faults:
  kill:
    # Without the stop, systemd would restart the node after two seconds.
    do: [ssh, "{node}", systemctl kill --signal=SIGKILL sunny && systemctl stop sunny]
    undo: [ssh, "{node}", systemctl start sunny]
  stop:
    do: [ssh, "{node}", systemctl stop sunny]
    undo: [ssh, "{node}", systemctl start sunny]
  pause:
    do: [ssh, "{node}", systemctl kill --signal=SIGSTOP sunny]
    undo:
      - ssh
      - "{node}"
      - if systemctl is-active --quiet sunny; then systemctl kill --signal=SIGCONT sunny; fi
  partition:
    do: [sh, nftables.sh, drop, "{to}", "{id}", "{from_host}"]
    undo: [sh, nftables.sh, undo, "{to}", "{id}"]
  loss:
    do: [sh, nftables.sh, drop, "{to}", "{id}", "{from_host}", "{by}"]
    undo: [sh, nftables.sh, undo, "{to}", "{id}"]
