// Reads a player's record, and gives the player five coins and a badge: node reward.js HOST:PORT KEY
const path = require('node:path');
const { promisify } = require('node:util');
const grpc = require('@grpc/grpc-js');
const loader = require('@grpc/proto-loader');

const includeDirs = ['dynamo-api', 'dynamo-transport-grpc'].map((name) => path.join(__dirname, '../..', name, 'src/main/protobuf'));
const { dynamo } = grpc.loadPackageDefinition(loader.loadSync('dynamo/v1/documents.proto', { includeDirs }));

const [address, key] = process.argv.slice(2);
const documents = new dynamo.v1.Documents(address, grpc.credentials.createInsecure());
const get = promisify(documents.get).bind(documents);
const patch = promisify(documents.patch).bind(documents);

async function reward() {
  const before = await get({ store: 'players', key });
  console.log('before', before.json ?? 'nothing');
  const after = await patch({
    store: 'players',
    key,
    changes: [
      { path: '/coins', increment: 5 },
      { path: '/badges', addElement: JSON.stringify('gold') },
      { path: '/games', ensureList: '' },
      { path: '/games', addElement: JSON.stringify('chess') },
      { path: '/lastReward', set: JSON.stringify({ game: 'chess' }) },
      { path: '/claim', remove: true },
    ],
  });
  console.log('after', after.json);
}

reward().finally(() => documents.close());
