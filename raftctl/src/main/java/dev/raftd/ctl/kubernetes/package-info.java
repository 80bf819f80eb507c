/// Reads, compares and brings back the objects that Kubernetes stores: `get --decode` and `--diff`.
///
///     bytes ── StoredValue ──> JSON tree ──┬─ ApplyForm ── ObjectPrinter
///              ProtobufDecoder, Schemas    └─ JsonDiff, ManagedFields ── ChangeDiff
///              TreeReader
///
/// 1. Any client can write a value. Decoding has limits for depth and size, and all output escapes control characters.
/// 2. No field is dropped: one that the schemas lack appears under its number.
/// 3. A diff shows a Secret's values only on request, also if it is damaged. It never shows binary data that it cannot decode.
/// 4. Other commands load no class of this package. It is therefore no part of the training for the start-up cache.
///
/// Threads: [ObjectPrinter] is confined to one thread. The rest is immutable or lives for one call.
///
/// ## Decisions
///
/// - *`json-rules.txt` supplements the schemas.* Kubernetes writes every plain field to protobuf, even a zero, but an optional one only if
///   it is set. JSON omits `hostNetwork: false` and keeps `replicas: 0`, and only the Go source tells the two apart. A field without a rule
///   is shown, because a needless zero is harmless and a missing one changes the object.
/// - *An object appears in the version in which it is stored.* Conversions and defaults are code of the API server. Only [ApplyForm]
///   converts a CustomResourceDefinition, because no API server accepts its stored version.
@NullMarked
package dev.raftd.ctl.kubernetes;

import org.jspecify.annotations.NullMarked;
