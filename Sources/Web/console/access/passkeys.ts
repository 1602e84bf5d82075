// The browser's side of WebAuthn.
import { Values, post } from "../api/client";
import { useGet } from "../api/useGet";
import { Account } from "./session";

/** ES256, EdDSA and RS256. */
const ALGORITHMS = [-7, -8, -257];

interface NewCredential extends AuthenticatorResponse {
  getAuthenticatorData(): ArrayBuffer;
  getPublicKey(): ArrayBuffer | null;
}

function toText(bytes: ArrayBuffer | null): string {
  const base64 = btoa(String.fromCharCode(...new Uint8Array(bytes ?? new ArrayBuffer(0))));
  return base64.replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");
}

function toBytes(text: string): Uint8Array {
  return Uint8Array.from(atob(text.replace(/-/g, "+").replace(/_/g, "/")), (c) => c.charCodeAt(0));
}

/** The domain of passkeys if they work at this address, else null; undefined while unknown. */
export function usePasskeyDomain(): string | null | undefined {
  const { data, error } = useGet<{ passkey_domain: string | null }>("/config");
  if (!data) return error ? null : undefined;
  const domain = data.passkey_domain;
  const isBelow = domain && `.${location.hostname}`.endsWith(`.${domain}`);
  return isBelow && "PublicKeyCredential" in window ? domain : null;
}

async function challenge(): Promise<Uint8Array> {
  return toBytes((await post<{ challenge: string }>("/challenges")).challenge);
}

/** Browsers word their refusals for developers. */
async function answerOf(request: Promise<Credential | null>): Promise<PublicKeyCredential> {
  const credential = await request.catch((error: DOMException) => {
    if (error.name !== "InvalidStateError") return null;
    throw new Error("This device already has a passkey for you.");
  });
  if (credential instanceof PublicKeyCredential) return credential;
  throw new Error("The passkey was canceled or is not available on this device. Try again.");
}

interface Holder {
  account: Account;
  member: { id: string; email: string; passkeys?: { id: string }[] };
}

function userHandle({ account, member }: Holder): Uint8Array {
  return new TextEncoder().encode(`${account.id}/${member.id}`);
}

/** Makes a passkey, and returns the parameters that register it. */
export async function createPasskey(domain: string, holder: Holder, name: string): Promise<Values> {
  const { account, member } = holder;
  const publicKey: PublicKeyCredentialCreationOptions = {
    challenge: await challenge(),
    rp: { id: domain, name: "Sunny" },
    user: {
      id: userHandle(holder),
      name: member.email,
      displayName: `${member.email} (${account.name})`,
    },
    pubKeyCredParams: ALGORITHMS.map((alg) => ({ type: "public-key", alg })),
    excludeCredentials: member.passkeys?.map(({ id }) => ({ type: "public-key", id: toBytes(id) })),
    authenticatorSelection: {
      residentKey: "required",
      requireResidentKey: true,
      userVerification: "required",
    },
    attestation: "none",
  };
  const credential = await answerOf(navigator.credentials.create({ publicKey }));
  const response = credential.response as NewCredential;
  return {
    "passkey[id]": toText(credential.rawId),
    "passkey[client_data]": toText(response.clientDataJSON),
    "passkey[authenticator_data]": toText(response.getAuthenticatorData()),
    "passkey[public_key]": toText(response.getPublicKey()),
    "passkey[name]": name,
  };
}

/** Has a passkey sign a challenge, and returns the parameters that sign in. */
export async function provePasskey(domain: string, known?: Holder): Promise<Values> {
  const among = known?.member.passkeys;
  const publicKey: PublicKeyCredentialRequestOptions = {
    challenge: await challenge(),
    rpId: domain,
    allowCredentials: among?.map(({ id }) => ({ type: "public-key", id: toBytes(id) })),
    userVerification: "required",
  };
  const credential = await answerOf(navigator.credentials.get({ publicKey }));
  const response = credential.response as AuthenticatorAssertionResponse;
  return {
    "passkey[id]": toText(credential.rawId),
    "passkey[client_data]": toText(response.clientDataJSON),
    "passkey[authenticator_data]": toText(response.authenticatorData),
    "passkey[signature]": toText(response.signature),
    // With `allowCredentials` an authenticator may omit it, and the cookie may be gone by now.
    "passkey[user]": toText(response.userHandle) || (known && toText(userHandle(known))),
  };
}
