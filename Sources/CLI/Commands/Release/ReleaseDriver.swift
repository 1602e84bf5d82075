import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Topology

/// Requests the steps of a release, and follows them.
struct ReleaseDriver {
    typealias Step = ReleaseInput.Action

    let node: AdminOption
    let output: OutputOption

    private static let lookMicroseconds: UInt32 = 250_000
    /// Longer than an election, or a restart of the asked node.
    private static let silenceMax = Duration.seconds(30)
    static let remedy = "sunny release status shows both sets"

    func page() throws -> ReleasePage {
        if let older = OlderRelease(node, try node.page()) { return older.page }
        return try node.page("release")
    }

    func take(_ step: Step, _ input: ReleaseInput = ReleaseInput()) throws {
        if let older = OlderRelease(node, try node.page()) { return try older.take(step) }
        try node.change(step, input, remedy: Self.remedy)
    }

    func tell(_ page: ReleasePage) { output.tell(page, ReleaseText.text(page)) }

    /// Prints the page, and fails if the judge or another operator has changed the stage.
    func conclude(_ page: ReleasePage, _ stage: ReleasePage.Stage) throws {
        tell(page)
        if page.stage != stage { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    /// Waits until everything has moved, or the release is in another stage.
    func settle(_ stage: ReleasePage.Stage, _ waiting: ReleaseWaiting) throws -> ReleasePage {
        guard waiting.wait else { return try page() }
        let (page, isDone) = try watch(seconds: UInt32(waiting.timeout.seconds)) {
            $0.stage != stage || $0.pending == 0 && $0.leaving.isEmpty
        }
        guard isDone else {
            throw CommandFailure(
                .tryAgain,
                "not done after \(waiting.timeout.seconds) seconds: \(ReleaseText.progress(page))",
                remedy: "the release continues; \(Self.remedy)")
        }
        return page
    }

    func watch(
        seconds: UInt32, until isDone: (ReleasePage) -> Bool
    ) throws -> (page: ReleasePage, isDone: Bool) {
        let end = ContinuousClock.now + .seconds(seconds)
        var (told, heardAt) = ("", ContinuousClock.now)
        while true {
            do {
                let page = try page()
                heardAt = .now
                if isDone(page) || heardAt >= end { return (page, isDone(page)) }
                let line = ReleaseText.progress(page)
                if line != told { output.tellProgress(line) }
                told = line
            } catch {
                guard ContinuousClock.now < min(end, heardAt + Self.silenceMax) else { throw error }
            }
            usleep(Self.lookMicroseconds)
        }
    }

    /// Finishes or aborts.
    func end(removing set: NodeSet, _ waiting: ReleaseWaiting) throws {
        let before = try page()
        guard before.kept != set.rawValue else {
            throw CommandFailure(
                .failed,
                set == .green
                    ? "no release is under way: the last one was finished, and blue is gone"
                    : "no release is under way: the last one was aborted, and green is gone",
                remedy: "to move to other nodes, begin a new release: sunny release begin")
        }
        if before.stage != .idle {
            try before.refuseAskedNode(in: set)
            if set == .green {
                if before.stage != .blue { try take(.rollback) }
                _ = try settle(.blue, waiting)
            }
            try take(set == .blue ? .finish : .abort)
        }
        try conclude(settle(.idle, waiting), .idle)
    }
}

extension ReleasePage {
    var leaving: [String] { members.filter { $0.standing == "leaving" }.map(\.name) }

    func names(in set: NodeSet) -> [String] {
        members.filter { $0.set == set.rawValue }.map(\.name)
    }

    /// A node that is removed ends before it could tell.
    func refuseAskedNode(in set: NodeSet) throws {
        let others = names(in: set == .blue ? .green : .blue)
        guard names(in: set).contains(node), !others.isEmpty else { return }
        throw CommandFailure(
            .usage, "\(node) is the node that is asked, and would be removed with \(set)",
            remedy: "name the admin address of another node (\(others.joined(separator: ", ")))")
    }
}
