/// Something that a scenario can break, by its name in scenario files.
public enum ChaosFault: String, CaseIterable, Sendable {
    case partition, latency, loss, bandwidth, corruption, reset, flapping
    case jitter, duplication, reordering
    case slowClose = "slow-close"
    case kill, stop, pause, restart, upgrade
    case powerLoss = "power-loss"
    case clockJump = "clock-jump"
    case clockDrift = "clock-drift"
    case diskFull = "disk-full"
    case diskSlow = "disk-slow"
    case diskStall = "disk-stall"
    case syncFailure = "sync-failure"
    case bitFlip = "bit-flip"
    case stateBitFlip = "state-bit-flip"
    case lostDisk = "lost-disk"
    case hsmUnplugged = "hsm-unplugged"
    case newAddresses = "new-addresses"
    case remove, transfer
    case acquirerSilent = "acquirer-silent"
    case acquirerSlow = "acquirer-slow"
    case acquirerLate = "acquirer-late"
    case acquirerTwice = "acquirer-twice"
    case acquirerDeclining = "acquirer-declining"
    case acquirerRefusing = "acquirer-refusing"
    case acquirerHangingUp = "acquirer-hanging-up"
    case acquirerKilled = "acquirer-killed"
    case acquirerCommand = "acquirer-command"
    case acquirerDark = "acquirer-dark"
    case acquirerStalling = "acquirer-stalling"
    case acquirerDropping = "acquirer-dropping"
    case acquirerTruncating = "acquirer-truncating"
    case acquirerUnknownStatus = "acquirer-unknown-status"
    case acquirerOtherAmount = "acquirer-other-amount"
    case acquirer401 = "acquirer-401"
    case acquirer429 = "acquirer-429"
    case acquirer500 = "acquirer-500"
    case acquirer502 = "acquirer-502"
    case acquirer503 = "acquirer-503"
    case noticesEarly = "notices-early"
    case noticesLate = "notices-late"
    case noticesTwice = "notices-twice"
    case noticesNever = "notices-never"
    case webhooksFailing = "webhooks-failing"
    case webhooksHanging = "webhooks-hanging"
    case spike, lull
    case retryStorm = "retry-storm"
    case split, backup, restore
    case keyRotation = "key-rotation"
    case dayEnd = "day-end"
    case edgeKilled = "edge-killed"
    case edgeCutOff = "edge-cut-off"
    case devicesOffline = "devices-offline"
    case devicesTwice = "devices-twice"
    case archiveDown = "archive-down"
    case archiveFaulty = "archive-faulty"
    case keyringDown = "keyring-down"
    case foldersFaulty = "folders-faulty"
    case bankKilled = "bank-killed"
}

/// Where a scenario runs.
public enum ChaosBackend: String, CaseIterable, Sendable {
    /// Whole nodes in virtual time.
    case simulated
    /// Real processes; the harness relays all of their connections.
    case proxy
    /// Real processes, each in a network namespace of its own; faults meet IP packets. As root.
    case host
    /// An operator's cluster, with the operator's commands as faults.
    case deployed
}

extension ChaosFault {
    /// The parts of a cluster that it breaks.
    public enum Subject: Sendable {
        case nodes, connections, acquirer, clients, edges, devices
        /// Work that an operator orders, and that has to end whatever else breaks.
        case operators
        /// The archive, the folders of settlement files, and the bank.
        case backOffice
    }

    /// What `by` says.
    public enum Measure: Sendable {
        case nothing
        case duration(example: String)
        /// A time that may lead backwards.
        case offset(example: String)
        case percent(example: String)
        /// A share that may be negative.
        case drift(example: String)
        case factor(example: String)
        /// Kilobytes a second.
        case rate(example: String)
        case text(example: String)
    }

    public var subject: Subject {
        switch self {
        case .partition, .latency, .loss, .bandwidth, .corruption, .reset, .flapping, .jitter,
            .duplication, .reordering, .slowClose:
            .connections
        case .kill, .stop, .pause, .restart, .powerLoss, .clockJump, .diskFull, .diskStall,
            .syncFailure, .bitFlip, .lostDisk, .newAddresses, .upgrade, .clockDrift, .diskSlow,
            .stateBitFlip, .hsmUnplugged, .remove, .transfer:
            .nodes
        case .acquirerSilent, .acquirerSlow, .acquirerLate, .acquirerTwice, .acquirerDeclining,
            .acquirerRefusing, .acquirerHangingUp, .acquirerKilled, .acquirerDark,
            .acquirerStalling, .acquirer429, .acquirer500, .acquirer502, .acquirer503,
            .acquirerDropping, .acquirerTruncating, .acquirerUnknownStatus, .acquirerOtherAmount,
            .acquirer401, .acquirerCommand, .noticesEarly, .noticesLate, .noticesTwice,
            .noticesNever:
            .acquirer
        case .webhooksFailing, .webhooksHanging, .spike, .lull, .retryStorm: .clients
        case .split, .backup, .restore, .keyRotation, .dayEnd: .operators
        case .edgeKilled, .edgeCutOff: .edges
        case .devicesOffline, .devicesTwice: .devices
        case .archiveDown, .archiveFaulty, .keyringDown, .foldersFaulty, .bankKilled: .backOffice
        }
    }

    public var measure: Measure {
        switch self {
        case .latency, .jitter, .diskSlow: .duration(example: "200ms")
        case .clockDrift: .drift(example: "-20%")
        case .loss, .corruption, .duplication, .reordering: .percent(example: "20%")
        case .bandwidth: .rate(example: "64KB/s")
        case .flapping, .slowClose: .duration(example: "1s")
        case .clockJump: .offset(example: "-30min")
        case .acquirerSlow: .duration(example: "3s")
        case .acquirerLate, .acquirerStalling, .noticesLate: .duration(example: "15s")
        case .spike, .retryStorm: .factor(example: "5x")
        case .restore: .duration(example: "5s")
        case .dayEnd: .duration(example: "30d")
        case .acquirerCommand: .text(example: "late advice 9000 count 2")
        default: .nothing
        }
    }

    /// Whether it is over at once; others last for as long as `for` says.
    public var isMomentary: Bool {
        subject == .operators || [.remove, .transfer, .acquirerCommand].contains(self)
            || [.reset, .clockJump, .syncFailure, .restart, .upgrade, .newAddresses].contains(self)
    }

    /// Whether the node is down meanwhile, so that nothing else can be done to it.
    public var endsProcess: Bool {
        destroysData
            || [.kill, .stop, .restart, .upgrade, .powerLoss, .newAddresses, .syncFailure, .remove]
                .contains(self)
    }

    /// Whether the node needs its peers to get its data back.
    public var destroysData: Bool { [.bitFlip, .stateBitFlip, .lostDisk].contains(self) }

    /// Whether only processors over HTTPS have it.
    public var needsProcessor: Bool {
        [
            .acquirerDark, .acquirerStalling, .acquirer429, .acquirer500, .acquirer502,
            .acquirer503, .acquirer401, .acquirerTruncating, .acquirerUnknownStatus,
            .acquirerOtherAmount,
            .noticesEarly, .noticesLate, .noticesTwice, .noticesNever,
        ].contains(self)
    }

    private var isVirtual: Bool {
        subject == .backOffice || [.remove, .transfer, .lull, .acquirerCommand].contains(self)
    }

    /// Why a back-end cannot do it; nil where it can.
    public func obstacle(on backend: ChaosBackend) -> String? {
        switch (self, backend) {
        case (.duplication, .simulated), (.duplication, .proxy):
            "this back-end carries streams, from which TCP has removed all copies"
        case (.upgrade, .proxy), (.upgrade, .host):
            "it needs the program of the first release, which make upgrade RELEASE=0.1.0 plays"
        case (_, .proxy) where isVirtual, (_, .host) where isVirtual: "it runs in virtual time"
        default: nil
        }
    }

    /// What it does, as a sentence without its subject.
    public var summary: String {
        switch self {
        case .partition: "lets nothing pass between some machines and others"
        case .latency: "makes every message later, by a time and up to a fifth more"
        case .loss: "loses packets, which TCP sends again after a pause"
        case .bandwidth: "lets only so much pass in a second"
        case .corruption: "damages messages: the receiver notices, and ends the connection"
        case .reset: "breaks all connections at once"
        case .flapping: "cuts connections and mends them in turn, each for a time"
        case .jitter: "delays each message by a random part of a time"
        case .duplication: "delivers packets twice"
        case .reordering: "lets packets be overtaken by later ones"
        case .slowClose: "delays the end of each connection that is closed"
        case .upgrade: "starts the nodes with the first version, and upgrades one after the other"
        case .clockDrift: "lets the wall clock run fast or slow, and sets it afterwards"
        case .diskSlow: "delays every sync of the disk"
        case .stateBitFlip: "ends the node and damages a row of its stored state"
        case .retryStorm: "has clients send each change several times at once, with the same key"
        case .kill: "ends the process as kill -9 does, and starts it again afterwards"
        case .stop: "ends the process in order, and starts it again afterwards"
        case .pause: "stops the process as SIGSTOP does: its memory stays, its clocks go on"
        case .restart: "restarts the nodes in order, one after the other"
        case .powerLoss: "takes the machine's power: what was not synced is in doubt"
        case .clockJump: "sets the wall clock wrong"
        case .diskFull: "leaves no room on the disk"
        case .diskStall: "has the disk answer nothing"
        case .syncFailure: "has the next sync of the disk fail: the node ends, and is started again"
        case .bitFlip: "ends the node and damages what its journal has on the disk"
        case .lostDisk: "ends the node and empties its disk: it comes back as a new member"
        case .hsmUnplugged: "takes the token of the node's HSM away"
        case .newAddresses: "moves the nodes to other addresses, all at the same time"
        case .acquirerSilent: "has the acquirer process authorizations and answer none"
        case .acquirerSlow: "has the acquirer answer later, one message after the other"
        case .acquirerLate: "has the acquirer answer so late that nothing waits any more"
        case .acquirerTwice: "has the acquirer answer everything twice"
        case .acquirerDeclining: "has the acquirer decline every card"
        case .acquirerRefusing: "has the acquirer refuse captures, refunds and reversals for now"
        case .acquirerHangingUp: "has the acquirer hang up after each authorization that it made"
        case .acquirerKilled: "ends the acquirer's process, and starts it again afterwards"
        case .acquirerDark: "has the processor do nothing, answer nothing and send no notices"
        case .acquirerStalling: "has the processor make holds late, even after they were closed"
        case .acquirer429: "has the processor refuse every call for its rate limit"
        case .acquirer500: "has the processor act, and answer with an error that it replays"
        case .acquirer502: "has the processor act, and its proxy answer 502"
        case .acquirer503: "has the processor's proxy answer 503, and pass no call on"
        case .noticesEarly: "has the processor send each notice before the answer to its call"
        case .noticesLate: "has the processor send its notices later"
        case .noticesTwice: "has the processor send every notice twice"
        case .noticesNever: "has the processor drop its notices"
        case .webhooksFailing: "has the shop's server answer every event with an error"
        case .webhooksHanging: "has the shop's server take events and never answer"
        case .spike: "has more customers come"
        case .split: "splits the shop's shard, and moves the shop to the new one"
        case .backup: "makes a full backup"
        case .restore: "destroys all nodes, and opens a copy from an archive that may lag"
        case .keyRotation: "replaces the data key, and reseals everything"
        case .dayEnd: "moves the test clock by a day or more, so that settlements are read"
        case .edgeKilled: "ends the first edge as kill -9 does, and starts it again afterwards"
        case .edgeCutOff: "lets nothing pass between the first edge and the members"
        case .devicesOffline: "takes the devices' network: they sell on, and upload afterwards"
        case .devicesTwice: "has the devices upload each batch at two nodes at once"
        case .remove: "removes the node from the cluster: it comes back as a new member"
        case .transfer: "has the node lead the shop's shard"
        case .acquirerDropping: "has the acquirer hang up before it processes an authorization"
        case .acquirerTruncating: "has the processor act, and cut its answer short"
        case .acquirerUnknownStatus: "has the processor answer with an unknown status"
        case .acquirerOtherAmount: "has the processor answer with another amount"
        case .acquirer401: "has the processor reject the gateway's key"
        case .archiveDown: "has the archive answer nothing"
        case .archiveFaulty: "has some calls to the archive fail"
        case .foldersFaulty: "loses, cuts and doubles the files of acquirers and the bank"
        case .keyringDown: "has the destination of the keyring's copies answer nothing"
        case .lull: "has the clients of the workload contention rest, so that links fall quiet"
        case .acquirerCommand: "sends a line to the acquirer's control port"
        case .bankKilled: "ends the bank's process, and starts it again afterwards"
        }
    }
}
