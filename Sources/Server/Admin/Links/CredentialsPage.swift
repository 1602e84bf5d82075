import MerchantAPI
package import Node
import Payments
import Primitives
import Records
import Settings
import Vault

/// `/admin/credentials`: the credentials that are set, without their secrets.
package struct CredentialsPage: Codable, Sendable {
    package struct Credential: Codable, Sendable {
        package let link: String
        /// Left out for the link's own.
        package let merchant: String?
        package let account: String?
        /// The remembered account at the processor, and that of the key. Each is left out while it
        /// is unknown. A key of another account is not used.
        package let processorAccount: String?
        package let keyAccount: String?
        /// Each is the first eight digits of a secret's SHA-256, and left out where none is set.
        package let keyFingerprint: String?
        package let noticeSecretFingerprint: String?
        package let reportKeyFingerprint: String?
        /// Left out unless the notice secret before the last roll is still valid.
        package let earlierSecretValidUntil: String?
        /// Left out without a client certificate.
        package let certificateValidUntil: String?
        package let changed: String
        package let changedBy: String
        /// Of the merchants' port.
        package let noticePath: String

        init(_ entry: CredentialBook.Entry, _ memory: AccountMemory, at now: Timestamp) {
            func fingerprint(_ text: SecretText?) -> String? {
                text?.secret.reveal {
                    String(AdminCall.digest(of: Array($0.utf8)).prefix(8))
                }
            }
            link = entry.link
            merchant = entry.merchant?.description
            account = entry.fields.account
            (processorAccount, keyAccount) = (memory.id, memory.keyAccount)
            keyFingerprint = fingerprint(entry.fields.apiKey)
            noticeSecretFingerprint = fingerprint(entry.fields.noticeSecret)
            reportKeyFingerprint = fingerprint(entry.fields.reportKey)
            earlierSecretValidUntil = entry.earlier.flatMap {
                now < $0.expires ? CivilText.text($0.expires) : nil
            }
            certificateValidUntil = entry.fields.certificate.flatMap(CredentialText.end)
                .map(CivilText.text)
            changed = CivilText.text(entry.changed)
            changedBy = entry.operatorName
            noticePath = NoticeAddress(link: entry.link, account: entry.merchant).path
        }
    }

    package var credentials: [Credential]

    package init(_ node: Node) async {
        let (book, now) = (await CredentialStore(node).credentialBook(), await node.now)
        credentials = book.entries.map {
            Credential($0, book.memory(of: $0.link, merchant: $0.merchant), at: now)
        }.sorted { $0.noticePath < $1.noticePath }
    }
}
