import CFaults
import CommandKit
import ConfigText
import FoundationEssentials
import Glibc

/// The library that nodes of a scenario load before all others, so that their disk and their wall
/// clock can be broken without privileges. It is compiled for each run.
struct FaultLibrary: Sendable {
    /// The words of `struct faults`, each of eight bytes.
    enum Word: Int {
        case wallOffsetMilliseconds = 0
        case isFull, isStalled, failingSyncCount, syncDelayMilliseconds
        case metCount, wrongTimeCount

        static let faults: [Word] = [
            .wallOffsetMilliseconds, .isFull, .isStalled, .failingSyncCount, .syncDelayMilliseconds,
        ]
    }

    private let folder: String
    private var path: String { folder + "/faults.so" }

    init(in folder: String) throws(CommandFailure) {
        self.folder = folder
        let source = folder + "/faults.c"
        let start = sunny_fault_library_start()
        let bytes = Array(
            UnsafeBufferPointer(start: start, count: Int(sunny_fault_library_size)))
        try Files.write(String(decoding: bytes, as: UTF8.self), to: source)
        let status = ChildProcess.run(
            "/usr/bin/env", ["cc", "-shared", "-fPIC", "-O1", "-o", path, source, "-ldl"])
        guard status?.code == 0 else {
            throw CommandFailure(
                .unavailable, "a C compiler is needed to break the disks and clocks of processes",
                remedy: "install one: apt-get install gcc libc6-dev; or run it simulated")
        }
    }

    private func file(of node: String) -> String { "\(folder)/\(node).faults" }

    /// The variables for a node's process. Its faults begin empty.
    func environment(of node: String, at host: String) throws(CommandFailure) -> [String: String] {
        try Files.write(String(repeating: "\0", count: 64), to: file(of: node))
        return ["LD_PRELOAD": path, "SUNNY_FAULTS": file(of: node), "SUNNY_SOURCE": host]
    }

    func set(_ word: Word, to value: Int64, of node: String) {
        let descriptor = open(file(of: node), O_WRONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        var value = value
        _ = pwrite(descriptor, &value, 8, off_t(word.rawValue * 8))
    }

    func read(_ word: Word, of node: String) -> Int64 {
        let bytes = Files.read(file(of: node)) ?? []
        guard bytes.count >= 64 else { return 0 }
        return bytes[(word.rawValue * 8)..<(word.rawValue * 8 + 8)].reversed()
            .reduce(Int64(0)) { $0 << 8 | Int64($1) }
    }
}
