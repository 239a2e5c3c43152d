// Adds an item to a wish list, and merges concurrent versions of the list: node add-item.js HOST:PORT KEY ITEM
const path = require('node:path');
const { promisify } = require('node:util');
const grpc = require('@grpc/grpc-js');
const loader = require('@grpc/proto-loader');

const includeDirs = ['dynamo-api', 'dynamo-transport-grpc'].map((name) => path.join(__dirname, '../..', name, 'src/main/protobuf'));
const { dynamo } = grpc.loadPackageDefinition(loader.loadSync('dynamo/v1/key_value.proto', { includeDirs, arrays: true }));

const [address, key, item] = process.argv.slice(2);
const client = new dynamo.v1.KeyValue(address, grpc.credentials.createInsecure());
const get = promisify(client.get).bind(client);
const put = promisify(client.put).bind(client);

async function addItem() {
  // A read returns no value for a new key, and several siblings after concurrent writes.
  const { values, context } = await get({ store: 'wishes', key });
  const siblings = values.map((value) => JSON.parse(value.data.toString()));

  // A union is a safe merge here, because items are never removed.
  const items = new Set([...siblings.flatMap((list) => list.items), item]);
  const json = JSON.stringify({ items: [...items].sort() });

  // The context makes this write replace exactly the siblings that were read.
  await put({ store: 'wishes', key, value: Buffer.from(json), seen: { context } });
  console.log(`read ${siblings.length} value(s), wrote ${json}`);
}

addItem().finally(() => client.close());
