import Cluster
import Connectors
import Environment
package import Gateway
import Links
package import Payments
package import Primitives
package import Records

/// The reason why a change of a link's credential was not made.
package enum CredentialFailure: Error, Sendable {
    /// This node's file has no such link to a processor over HTTPS; these it has.
    case noSuchLink(others: [String])
    case noSuchMerchant
    case refused(CredentialBook.Fault)
    /// The connector's reason why the credential cannot be right.
    case objection(String)
    /// The key is of another account. Without a dependent, a shard has not answered.
    case otherAccount(String, remembered: String, AccountUse.Dependent?)
    /// The account is in use, and the question for the new key's has got no answer.
    case processorSilent
    /// A shard did not answer in time: the change may have been made.
    case unavailable
    case tooOld(heldBackBy: String?)
}

/// Reads and changes the credentials of links to processors.
package actor CredentialStore: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    /// The newest credentials that a reachable node has.
    package func credentialBook() async -> CredentialBook {
        await node.credentials.refresh()
        return await node.credentials.book
    }

    /// By this node's copy, for each link that takes credentials.
    package var credentialCounts: [String: Int] {
        node.webLinks.mapValues { node.credentials.accounts(of: $0.options.name).count }
    }

    /// The party that a link's processor pays; nil for a link without credentials.
    package func payee(of link: String) -> Payee? { node.webLinks[link]?.options.payee }

    package func needsNoticeSecret(_ link: String) -> Bool {
        node.webLinks[link]?.connector.noticeProof == .noticeSecret
    }

    /// The last time of each outcome of a link's notifications at this node.
    package func lastNotifications(of link: String) async -> [String: Timestamp] {
        await node.notices.lastOutcomes[link] ?? [:]
    }

    /// Commits a change, and returns the credential once every reachable node has it.
    ///
    /// - Parameter allowsOtherAccount: also while something depends on the remembered one.
    @discardableResult
    package func change(
        _ change: CredentialChange, allowsOtherAccount: Bool = false
    ) async throws(CredentialFailure) -> CredentialBook.Entry? {
        guard cluster.version.supports(.processors) else {
            throw .tooOld(heldBackBy: cluster.obstacle(to: .processors))
        }
        try await check(change)
        let judged = try await withAccount(change, allowsOther: allowsOtherAccount)
        guard
            case .outcome(.record(.credentials(let committed)), _) = await node.perform(
                .edit(.changeCredential(judged)), of: .operators)
        else { throw .unavailable }
        let book = await credentialBook()
        await node.credentials.spread()
        guard book.version >= committed.version, (try? book.applying(change, at: now)) == book
        else { throw .unavailable }
        return book.entry(of: change.link, merchant: change.merchant)
    }

    /// By this node's copy.
    package func memory(of entry: CredentialBook.Entry) async -> AccountMemory {
        await node.credentials.book.memory(of: entry.link, merchant: entry.merchant)
    }

    /// By this node's copy, the account of each link that has exactly one credential.
    package var soleAccounts: [String: String] {
        node.webLinks.compactMapValues { link in
            let (name, copy) = (link.options.name, node.credentials)
            let all = copy.accounts(of: name)
            guard all.count == 1 else { return nil }
            return copy.credential(of: name, merchant: all[0].merchant)?.memory.id
        }
    }

    /// Stores the account of a credential that lacks it. False in a closed cluster, where a new
    /// version of the book would displace the original's later changes.
    func learnAccount(of link: String, _ merchant: MerchantID?) async -> Bool {
        guard cluster.onLoop({ !$0.isClosed }) else { return false }
        guard let entry = await node.credentials.book.entry(of: link, merchant: merchant),
            let account = await account(of: entry).id
        else { return true }
        let memory = await credentialBook().memory(of: link, merchant: merchant)
        guard memory.keyAccount == nil else { return true }
        let change = CredentialChange(
            link: link, merchant: merchant, by: entry.operatorName,
            .roll(CredentialFields(), keepSeconds: 0)
        ).remembering(memory.learning(account), of: entry.fields)
        _ = await node.perform(.edit(.changeCredential(change)), of: .operators)
        await node.credentials.refresh()
        await node.credentials.spread()
        return true
    }

    private func account(of entry: CredentialBook.Entry) async -> AccountAnswer {
        guard let credential = entry.credential(at: now) else { return .given(nil) }
        return await node.links.account(of: credential, at: entry.link)
    }

    /// The change with the account of its key, where the processor keeps cards.
    private func withAccount(
        _ change: CredentialChange, allowsOther: Bool
    ) async throws(CredentialFailure) -> CredentialChange {
        let (book, name, merchant) = (await node.credentials.book, change.link, change.merchant)
        guard cluster.version.supports(AccountMemory.feature), let link = node.webLinks[name],
            link.connector.storedCards != nil,
            let new = try? book.applying(change, at: now).entry(of: name, merchant: merchant)
        else { return change }
        let old = book.entry(of: name, merchant: merchant)
        var memory = book.memory(of: name, merchant: merchant)
        if let old, memory.keyAccount == nil { memory = memory.learning(await account(of: old).id) }
        let isSameKey = old?.fields.key == new.fields.key
        let answer = isSameKey ? .given(memory.keyAccount) : await account(of: new)
        let told = answer.id
        if let told, let key = new.fields.reportKey, !isSameKey || key != old?.fields.reportKey,
            let other = await node.links.account(
                of: LinkCredential(apiKey: key.secret, noticeSecrets: []), at: name
            ).id, other != told
        {
            throw .objection("its api_key is of the account \(told), its report_key of \(other)")
        }
        if isSameKey, !memory.isForeign { return change.remembering(memory, of: new.fields) }
        var dependent: AccountUse.Dependent?
        if told == nil || told != memory.id {
            let use = AccountUse(link: name, merchant: merchant, isLive: link.options.isLive)
            dependent = await router.dependent(use, by: deadline)
        }
        let isUsed = dependent.map { $0 != .nothing } ?? (old != nil || memory.id != nil)
        if answer == .silent, memory.id != nil, isUsed, !allowsOther { throw .processorSilent }
        let next = memory.taking(keyOf: told, isUsed: isUsed, allowsOther: allowsOther, at: now)
        guard let next else {
            throw .otherAccount(told ?? "", remembered: memory.id ?? "", dependent)
        }
        return change.remembering(next, of: new.fields)
    }

    private func check(_ change: CredentialChange) async throws(CredentialFailure) {
        let book = await credentialBook()
        // Its link may have left the file.
        if change.action == .remove {
            guard book.entry(of: change.link, merchant: change.merchant) == nil else { return }
            throw .refused(.notSet)
        }
        guard let link = node.webLinks[change.link] else {
            throw .noSuchLink(others: node.webLinks.keys.sorted())
        }
        if let merchant = change.merchant,
            !node.fileAccounts.contains(where: { $0.merchant == merchant })
        {
            guard case .success(let account) = await MerchantAccounts(node).account(merchant) else {
                throw .unavailable
            }
            guard account != nil else { throw .noSuchMerchant }
        }
        let next: CredentialBook
        do { next = try book.applying(change, at: now) } catch { throw .refused(error) }
        let entry = next.entry(of: change.link, merchant: change.merchant)
        if entry?.fields.namesClient == true {
            guard link.connector.tokenScope != nil else {
                throw .objection("this kind of link takes no client_id and no certificate")
            }
            guard cluster.version.supports(.regionalMethods) else {
                throw .tooOld(heldBackBy: cluster.obstacle(to: .regionalMethods))
            }
        }
        // Nodes of an older release take Adyen's two keys for one wrong key.
        if entry?.fields.noticeSecret?.secret.reveal({ $0.contains(",") }) == true,
            link.connector.storedCards != nil, !cluster.version.supports(.cardReferences)
        {
            throw .tooOld(heldBackBy: cluster.obstacle(to: .cardReferences))
        }
        if let credential = entry?.credential(at: now),
            let reason = link.connector.objection(to: credential, isLive: link.options.isLive)
        {
            throw .objection(reason)
        }
    }
}
