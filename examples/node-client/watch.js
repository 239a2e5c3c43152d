// Prints a player's record, and then each new state of it: node watch.js HOST:PORT KEY
const path = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { promisify } = require('node:util');
const grpc = require('@grpc/grpc-js');
const loader = require('@grpc/proto-loader');

const includeDirs = ['dynamo-api', 'dynamo-transport-grpc'].map((name) => path.join(__dirname, '../..', name, 'src/main/protobuf'));
const { dynamo } = grpc.loadPackageDefinition(loader.loadSync('dynamo/v1/documents.proto', { includeDirs }));

const [address, key] = process.argv.slice(2);

function method(Service, name) {
  // By default gRPC pauses for up to two minutes before it connects again.
  const client = new Service(address, grpc.credentials.createInsecure(), { 'grpc.max_reconnect_backoff_ms': 1000 });
  return (request) => promisify(client[name]).call(client, { store: 'players', key, ...request }, { deadline: Date.now() + 10_000 });
}

const get = method(dynamo.v1.Documents, 'get');
const wait = method(dynamo.v1.KeyValue, 'wait');

// Returns nothing older than the session. If that has expired, only all members together can rule out a stale answer.
async function read(session) {
  const found = await get({ options: { session } });
  return found.sessionExpired ? get({ complete: true }) : found;
}

async function watch(listener) {
  let last;
  let session;
  for (;;) {
    try {
      const found = await read(session);
      // A node whose clock is behind still returns a record that has expired at another.
      if (last && !last.json && found.context.equals(last.context)) found.json = last.json;
      if (!last || found.json !== last.json) listener(found.json);
      last = found;
      // The pause limits the reads of a key that changes all the time.
      const [news] = await Promise.all([wait({ context: last.context }), sleep(50)]);
      session = news.context;
    } catch (error) {
      console.error('still trying;', error.message);
      // The context of a wait serves one read only. After the store was dropped, no earlier context is valid.
      session = error.code === grpc.status.FAILED_PRECONDITION ? undefined : last?.context;
      await sleep(1000);
    }
  }
}

watch((json) => console.log('now', json ?? 'nothing'));
