// Uses the main features of etcd3, the etcd client for Node.js. Run it with `node client.js ENDPOINT`.
const assert = require('node:assert');
const { Etcd3 } = require('etcd3');

async function main(endpoint) {
  const client = new Etcd3({ hosts: endpoint });

  await client.put('node/a').value('1');
  assert.strictEqual(await client.get('node/a').string(), '1');
  assert.deepStrictEqual(await client.getAll().prefix('node/').strings(), { 'node/a': '1' });
  const swapped = await client.if('node/a', 'Value', '==', '1').then(client.put('node/a').value('2')).else(client.get('node/a')).commit();
  assert.strictEqual(swapped.succeeded, true);

  const watcher = await client.watch().prefix('node/').create();
  const change = new Promise(resolve => watcher.once('put', resolve));
  await client.put('node/b').value('3');
  assert.strictEqual((await change).value.toString(), '3');
  await watcher.cancel();

  const lease = client.lease(10);
  await lease.put('node/leased').value('4');
  await lease.revoke();
  assert.strictEqual(await client.get('node/leased').string(), null);

  assert.strictEqual(await client.lock('node/lock').ttl(10).do(async () => 'held'), 'held');

  const campaign = client.election('node/election', 10).campaign('candidate');
  await new Promise((resolve, reject) => campaign.once('elected', resolve).once('error', reject));
  assert.strictEqual(await client.election('node/election').leader(), 'candidate');
  await campaign.resign();

  await client.delete().prefix('node/');
  client.close();
}

main(process.argv[2]).then(() => console.log('done'), failure => {
  console.error(failure);
  process.exit(1);
});
