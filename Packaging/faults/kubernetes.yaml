# Faults for the Helm chart, in which each member is a StatefulSet with one pod. These commands have
# never run against Kubernetes. See docs/reference/cluster/chaos.md.
#
# Replace YOUR-CONTEXT. An undo has to reach the same cluster, even if your current context has
# changed since. Pause any tool that would scale a StatefulSet up again.
timeout: 2min
faults:
  stop:
    # The pod serves on for api.drainSeconds, so let the step last 30 seconds or more.
    # The `delete` waits until the pod is gone.
    do:
      - sh
      - -ec
      - |
        kubectl "$1" "$2" scale statefulset "$3" --replicas=0
        kubectl "$1" "$2" delete pod "$3-0" --ignore-not-found
      - sh
      - &context --context=YOUR-CONTEXT
      - &namespace --namespace=sunny
      - "{node}"
    undo: &start [kubectl, *context, *namespace, scale, statefulset, "{node}", --replicas=1]
  kill:
    # Gentler than kill -9: the grace period is one second. Never add --force, with which two pods
    # of one member could run at once.
    do:
      - sh
      - -ec
      - |
        kubectl "$1" "$2" delete pod "$3-0" --now --wait=false
        kubectl "$1" "$2" scale statefulset "$3" --replicas=0
      - sh
      - *context
      - *namespace
      - "{node}"
    undo: *start
