// Kubernetes' terms for the keys and values under /registry/. The rules for keys are those of KubernetesKey.java.

import {shown, toText, visible} from './bytes.js';

const REGISTRY = '/registry/';
const RESOURCES = new Map([['minions', 'nodes'], ['controllers', 'replicationcontrollers'], ['ingress', 'ingresses']]);
const PROTOBUF = 'k8s\0';
const ENCRYPTED = /^k8s:enc:([\w-]+):v\d+:([^:]*):/;
const WIRE = {varint: 0, bytes: 2};

/** Such as 'pods in namespace default'; null if the prefix names no resource. */
export function describePrefix(prefix) {
    const parts = prefix.startsWith(REGISTRY) ? prefix.slice(REGISTRY.length).split('/') : [];
    const [first = '', second] = parts;
    const hasGroup = first.includes('.');
    const isService = first === 'services' && parts.length > 2 && ['specs', 'endpoints'].includes(second);
    const rest = parts.slice(hasGroup || isService ? 2 : 1);
    if (rest.length === 0) {
        return null;
    }
    const resource = hasGroup ? `${second}.${first}` : isService && second === 'endpoints' ? second : RESOURCES.get(first) ?? first;
    return shown(rest.length > 1 ? `${resource} in namespace ${rest[0]}` : resource);
}

/** A sentence about the object in a value; null if there is none. */
export function describeObject(key, value) {
    if (!key.startsWith(REGISTRY)) {
        return null;
    }
    const encrypted = ENCRYPTED.exec(value);
    if (encrypted) {
        return `Encrypted by the API server (provider ${encrypted[1]}, key ${shown(encrypted[2])})`;
    }
    const {kind, apiVersion, name, namespace} = value.startsWith(PROTOBUF) ? fromProtobuf(value.slice(PROTOBUF.length)) : fromJson(value);
    const part = (before, words, after = '') => typeof words === 'string' && words ? before + visible(words.slice(0, 300)) + after : '';
    return part('', kind) ? part('', kind) + part(' ', name) + part(' in namespace ', namespace) + part(' (', apiVersion, ')') : null;
}

function fromJson(value) {
    try {
        const {kind, apiVersion, metadata} = JSON.parse(toText(value));
        return {kind, apiVersion, name: metadata?.name, namespace: metadata?.namespace};
    } catch {
        return {};
    }
}

/** The envelope has the type in field 1 and the object in field 2. Field 1 of every object is its metadata. */
function fromProtobuf(envelope) {
    const type = field(envelope, 1);
    const metadata = field(field(envelope, 2), 1);
    return {apiVersion: toText(field(type, 1)), kind: toText(field(type, 2)), name: toText(field(metadata, 1)),
        namespace: toText(field(metadata, 3))};
}

/** The bytes of a field; empty if it is missing or the message is malformed. */
function field(message, number) {
    let offset = 0;
    const varint = () => {
        let value = 0;
        for (let scale = 1, byte = 0x80; byte >= 0x80 && offset < message.length; scale *= 0x80) {
            byte = message.charCodeAt(offset++);
            value += (byte & 0x7f) * scale;
        }
        return value;
    };
    while (offset < message.length) {
        const tag = varint();
        const length = varint();
        if (tag === number * 8 + WIRE.bytes) {
            return message.slice(offset, offset + length);
        } else if (tag % 8 === WIRE.bytes) {
            offset += length;
        } else if (tag % 8 !== WIRE.varint) {
            break;
        }
    }
    return '';
}
