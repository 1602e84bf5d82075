package import Recovery

extension RestoringNode {
    package init(_ configuration: NodeConfiguration, _ vault: NodeVault) {
        self.init(
            name: configuration.name, plan: configuration.plan,
            shardCount: configuration.shardCount, backupFolder: configuration.backup.cluster,
            keys: vault.keys, keyringFile: vault.file)
    }
}
