/**
 * The commands that empty lists show. `{ctl}` stands for the command line with the address of the member, `{origin}`
 * for that address, and `{name}` for what the page shows.
 */

const SAGA = {
  id: 'order-1',
  kind: 'SAGA',
  application: 'shop',
  branches: [{ name: 'announce', forward: { target: 'topic:shipments' } }],
};

export const COMMANDS = {
  keys: ['{ctl} put shop/greeting hello'],
  znodes: ['{ctl} zk create /shop hello'],
  consul: ['{ctl} consul put shop/greeting hello'],
  leases: ['{ctl} lease grant 600'],
  locks: ['{ctl} lock jobs/nightly -- sleep 60'],
  sessions: ['{ctl} lock jobs/hourly -- sleep 60'],
  counters: ['{ctl} id sequence orders'],
  shards: ['{ctl} shards add first {origin}', '{ctl} shards move first --all'],
  services: ['{ctl} services register orders 10.0.0.7:8080'],
  configs: ['echo pool.size=8 | {ctl} config publish --app shop -'],
  transactions: [
    '{ctl} topic create shipments',
    `curl {origin}/althing/v1/transactions/begin -d '${JSON.stringify(SAGA)}'`,
  ],
  kubernetes: [
    '{ctl} kubeconfig > kubeconfig.yaml',
    'kubectl --kubeconfig kubeconfig.yaml create configmap shop --from-literal=greeting=hello',
  ],
  tasks: ['./althing agent --workers --server {origin}'],
  stacks: [
    `mkdir -p hello && echo 'resource "terraform_data" "greeting" {}' > hello/main.tf`,
    '{ctl} stack apply --auto-approve hello',
  ],
  topics: ['{ctl} topic create orders'],
  messages: ['{ctl} topic publish {name} hello'],
  groups: ['{ctl} group create billing'],
  users: ['{ctl} user add ann'],
  roles: ['{ctl} role add apps'],
  limits: ['{ctl} role add batch', '{ctl} limit set role batch --requests-per-second 500'],
  audit: ['{ctl} role add auditors'],
} as const;

/** Quotes a word for the shell, unless it needs no quotes. */
function quoted(word: string): string {
  return /^[\w.:/@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** Returns commands that reach the member at `origin`, as `user` if that is not empty. */
export function commandsFor(list: keyof typeof COMMANDS, origin: string, user: string, name = ''): string {
  const isDefault = /^http:\/\/(127\.0\.0\.1|localhost):2379$/.test(origin);
  const endpoints = isDefault ? '' : ` --endpoints ${quoted(origin.replace(/^http:\/\//, ''))}`;
  const values: Record<string, string> = {
    ctl: `./althing ctl${endpoints}${user ? ` --user ${quoted(user)}` : ''}`,
    origin: quoted(origin),
    name: quoted(name),
  };
  const lines = COMMANDS[list].join('\n').replace(/\{(ctl|origin|name)\}/g, (_, part: string) => values[part] ?? '');
  return user ? lines.replace(/^curl /m, () => 'curl -H "Authorization: $TOKEN" ') : lines;
}
