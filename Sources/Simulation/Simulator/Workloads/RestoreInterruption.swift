/// Ends a part of a workload's script whose earlier answers a restore may have made void.
struct RestoreInterruption: Error {}
