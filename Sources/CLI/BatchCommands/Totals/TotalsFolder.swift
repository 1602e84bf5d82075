import Admin
import CommandKit
import ConfigText
import Foundation
import Paillier

/// The folder of a holder or a contributor: its secret, and in `periods` all that it has sent.
struct TotalsFolder {
    let path: String

    var secretPath: String { path + "/secret.json" }
    private var periods: String { path + "/periods" }

    /// The one file of a period: that of an earlier call, or a new one, which is stored before it
    /// is returned. Two totals that overlap would show their difference, also under two keys.
    ///
    /// - Parameter isSame: whether an earlier file answers the present request.
    func once<Sent: Codable>(
        for period: TotalsPeriod, isSame: (Sent) -> Bool, make: () throws -> Sent
    ) throws -> Sent {
        try Files.makeFolder(periods)
        let lock = try FileLock(path + "/lock", waits: true)
        defer { withExtendedLifetime(lock) {} }
        let own = "\(period)"
        let earlier = try FileManager.default.contentsOfDirectory(atPath: periods).sorted()
            .filter { $0.hasSuffix(".json") }.map { String($0.dropLast(".json".count)) }
            .first { $0.hasPrefix(own) || own.hasPrefix($0) }
        let file = "\(periods)/\(earlier ?? own).json"
        if let earlier {
            let sent: Sent = try TotalsFile.read(file, "the record of a period")
            guard earlier == own, isSame(sent) else {
                throw CommandFailure(
                    .badConfiguration, "\(earlier) was used for another total", at: file,
                    remedy: "a period has one total: the difference of two would show figures")
            }
            return sent
        }
        let sent = try make()
        try TotalsFile.write(sent, to: file)
        for folder in [periods, path] {
            let descriptor = open(folder, O_RDONLY | O_CLOEXEC)
            try FileHandle(fileDescriptor: descriptor, closeOnDealloc: true).synchronize()
        }
        return sent
    }
}

/// The files of totals, in JSON.
enum TotalsFile {
    /// The sum of 32 contributions has 130 kB, and twice that in UTF-16.
    private static let byteCountMax = 1 << 20

    static func read<Value: Decodable>(_ path: String, _ what: String) throws -> Value {
        guard let bytes = try? FileHandle(forReadingAtPath: path)?.read(upToCount: byteCountMax)
        else {
            throw CommandFailure(
                .usage, "the file is missing, unreadable or empty", at: path, remedy: "name \(what)"
            )
        }
        let text = try ConfigurationText.read(Array(bytes), file: path)
        guard let value = JSON.decode(Value.self, Array(text.utf8)) else {
            throw CommandFailure(
                .badConfiguration, "this is not \(what), or it is damaged", at: path,
                remedy: "use the file as sunny totals wrote it")
        }
        return value
    }

    /// Leaves a file with another content alone: it may be a secret, or an input.
    static func write(_ value: some Encodable, to path: String) throws {
        let text = JSON.text(value) + "\n"
        guard !Files.exists(path) || Files.read(path) == Array(text.utf8) else {
            throw CommandFailure(
                .usage, "the file is there already, and nothing is overwritten", at: path,
                remedy: "name another file")
        }
        try Files.write(text, to: path)
    }
}
