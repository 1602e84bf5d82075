import { Column, Table, formatName } from "../../design";
import { Permission } from "../access/session";

export interface Role {
  id: string;
  permissions: Permission[];
}

const MEANINGS: Record<Permission, string> = {
  read: "See payments, customers and money",
  refund: "Refund, capture and cancel; charge and void invoices",
  disputes: "Answer disputes, approve reviews",
  customers: "Change customers and their subscriptions",
  payouts: "Pay out",
  export: "Export",
  develop: "Keys, apps, webhooks, rules, payment methods and test payments",
  privacy: "Export and erase a person's data",
  team: "Manage the team",
  audit: "Read the audit log",
};

export function RoleTable({ roles }: { roles: Role[] }): JSX.Element {
  const columns: Column<Permission>[] = [
    { title: "Permission", cell: (name) => <span className="wrapped">{MEANINGS[name]}</span> },
    ...roles.map(({ id, permissions }) => ({
      title: formatName(id),
      cell: (permission: Permission) => permissions.includes(permission)
        ? <span className="granted" role="img" aria-label="Yes" />
        : <span className="visually-hidden">No</span>,
    })),
  ];
  const rows = Object.keys(MEANINGS) as Permission[];
  return (
    <div className="roles">
      <Table label="Roles" columns={columns} rows={rows} rowKey={(permission) => permission} />
    </div>
  );
}
