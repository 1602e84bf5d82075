import { createContext, useContext } from "react";

export type Permission =
  | "read" | "refund" | "disputes" | "customers" | "payouts"
  | "export" | "develop" | "team" | "audit" | "privacy";

export interface Account {
  id: string;
  name: string;
}

export interface Passkey {
  id: string;
  name: string;
  created: number;
}

export interface Session {
  account: Account;
  member: {
    id: string;
    email: string;
    name: string;
    role: string;
    single_sign_on: boolean;
    has_password: boolean;
    recovery_codes_left: number;
    passkeys: Passkey[];
  };
  permissions: Permission[];
}

export const SessionContext = createContext<(Session & { reload: () => void }) | null>(null);

export function useSession(): Session & { reload: () => void } {
  const session = useContext(SessionContext);
  if (!session) throw new Error("a page of members is shown without a session");
  return session;
}

/** Whether to offer something. The server decides whether it is done. */
export function useCan(permission: Permission): boolean {
  return useSession().permissions.includes(permission);
}

const LAST_ACCOUNT = "sunny.account";

export function rememberAccount(account: Account): void {
  localStorage.setItem(LAST_ACCOUNT, account.id);
}

/** The account that the address names, or else that of the last sign-in. */
export function likelyAccount(): string {
  const named = new URLSearchParams(location.search).get("account");
  return named ?? localStorage.getItem(LAST_ACCOUNT) ?? "";
}
