package io.dynamo.json.internal.mapping;

import io.dynamo.api.document.Document;

/** A changed document, and the record that is read from it. */
record Written<R>(Document document, R record) {}
