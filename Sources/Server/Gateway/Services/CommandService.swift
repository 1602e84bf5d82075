/// A service that runs merchants' commands about its own objects.
package protocol CommandService: ShardService {
    /// The caller's key is checked and its idempotency key reserved. Nil for a command of another
    /// service.
    func run(_ command: ObjectCommand, in context: CommandContext) async -> CommandReply?
}

extension ShardServices {
    /// Unavailable outside the term, so that the caller tries the next leader.
    func run(_ command: ObjectCommand, in context: CommandContext) async -> CommandReply {
        for case let service as any CommandService in all {
            if let reply = await service.run(command, in: context) { return reply }
        }
        return .failure(.unavailable)
    }
}
