/// The faults of other tools, and what they are here.
public struct FaultMap: Encodable, Sendable {
    public let tool: String
    public let fault: String
    /// Names of faults here; empty where there is none.
    public let ours: [String]
    /// Why not, or how the two differ.
    public let note: String?

    private init(_ tool: String, _ fault: String, _ ours: [ChaosFault], _ note: String? = nil) {
        self.tool = tool
        self.fault = fault
        self.ours = ours.map(\.rawValue)
        self.note = note
    }

    /// Jepsen's nemeses (`jepsen/src/jepsen/nemesis`), Toxiproxy's toxics, Chaos Mesh's network, IO
    /// and time chaos, and the faults of TigerBeetle's VOPR.
    public static let all: [FaultMap] = [
        FaultMap("Jepsen", "partition one", [.partition], "target: any node"),
        FaultMap("Jepsen", "partition majority", [.partition], "target: majority"),
        FaultMap(
            "Jepsen", "partition majorities-ring", [.partition], "target: ring"),
        FaultMap("Jepsen", "partition minority-third", [.partition], "target: minority"),
        FaultMap("Jepsen", "partition primaries", [.partition], "target: leader"),
        FaultMap(
            "Jepsen", "partition bridge", [.partition], "target: bridge"),
        FaultMap("Jepsen", "partition halves", [.partition], "target: minority"),
        FaultMap("Jepsen", "packet delay", [.latency, .jitter]),
        FaultMap("Jepsen", "packet loss", [.loss]),
        FaultMap("Jepsen", "packet corrupt", [.corruption]),
        FaultMap("Jepsen", "packet duplicate", [.duplication]),
        FaultMap("Jepsen", "packet reorder", [.reordering]),
        FaultMap("Jepsen", "packet rate", [.bandwidth]),
        FaultMap("Jepsen", "kill", [.kill]),
        FaultMap("Jepsen", "pause", [.pause]),
        FaultMap("Jepsen", "clock bump", [.clockJump]),
        FaultMap("Jepsen", "clock strobe", [.clockJump], "several steps"),
        FaultMap("Jepsen", "clock reset", [.clockJump]),
        FaultMap("Jepsen", "clock scramble", [.clockJump], "target: every node, in several steps"),
        FaultMap("Jepsen", "file bitflip", [.bitFlip, .stateBitFlip]),
        FaultMap(
            "Jepsen", "file truncate", [.powerLoss], "simulated disks lose what was not synced"),
        FaultMap(
            "Jepsen", "file copy and restore chunks", [.bitFlip],
            "one damaged batch is found like many"),
        FaultMap("Jepsen", "lazyfs lose-unfsynced", [.powerLoss]),
        FaultMap("Jepsen", "membership", [.lostDisk], "the node leaves, and joins as a new member"),
        FaultMap("Toxiproxy", "latency", [.latency, .jitter]),
        FaultMap("Toxiproxy", "down", [.partition]),
        FaultMap("Toxiproxy", "bandwidth", [.bandwidth]),
        FaultMap(
            "Toxiproxy", "slow_close", [.slowClose]),
        FaultMap("Toxiproxy", "timeout", [.partition]),
        FaultMap("Toxiproxy", "reset_peer", [.reset]),
        FaultMap("Toxiproxy", "slicer", [.jitter], "the simulator cuts data in odd places always"),
        FaultMap("Toxiproxy", "limit_data", [.reset]),
        FaultMap("Chaos Mesh", "NetworkChaos delay", [.latency, .jitter, .reordering]),
        FaultMap("Chaos Mesh", "NetworkChaos loss", [.loss]),
        FaultMap("Chaos Mesh", "NetworkChaos duplicate", [.duplication]),
        FaultMap("Chaos Mesh", "NetworkChaos corrupt", [.corruption]),
        FaultMap("Chaos Mesh", "NetworkChaos partition", [.partition]),
        FaultMap("Chaos Mesh", "NetworkChaos bandwidth", [.bandwidth]),
        FaultMap("Chaos Mesh", "IOChaos latency", [.diskSlow, .diskStall]),
        FaultMap("Chaos Mesh", "IOChaos fault", [.diskFull, .syncFailure]),
        FaultMap("Chaos Mesh", "IOChaos attrOverride", [], "file attributes are not used"),
        FaultMap("Chaos Mesh", "IOChaos mistake", [.bitFlip]),
        FaultMap("Chaos Mesh", "TimeChaos", [.clockJump]),
        FaultMap("VOPR", "crash and restart", [.kill, .powerLoss]),
        FaultMap("VOPR", "pause", [.pause]),
        FaultMap("VOPR", "reformat", [.lostDisk]),
        FaultMap("VOPR", "upgrade", [.upgrade]),
        FaultMap("VOPR", "packet loss", [.loss]),
        FaultMap("VOPR", "packet replay", [.duplication]),
        FaultMap("VOPR", "link clog", [.latency, .flapping]),
        FaultMap(
            "VOPR", "partition, symmetric and asymmetric", [.partition], "direction: in or out"),
        FaultMap("VOPR", "read and write sector faults", [.bitFlip]),
        FaultMap(
            "VOPR", "misdirected writes", [.bitFlip], "sunny simulate gateway has them as such"),
        FaultMap("VOPR", "slow disk", [.diskSlow]),
        FaultMap("VOPR", "clock drift and steps", [.clockDrift, .clockJump]),
    ]
}
