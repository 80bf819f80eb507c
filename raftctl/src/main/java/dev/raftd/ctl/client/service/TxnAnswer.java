package dev.raftd.ctl.client.service;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.TxnResponse;
import dev.raftd.api.TxnResponse.NestedTxn;
import dev.raftd.api.TxnResponse.OperationOutput;
import dev.raftd.api.TxnResponse.Responder;
import dev.raftd.ctl.client.JsonAnswer;
import dev.raftd.ctl.client.RequestException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a [TxnResponse] while it arrives, with one page of keys in memory. Call [#nextKeys] after each [#nextResult] until it returns no
/// keys. Confined to one thread.
public final class TxnAnswer implements AutoCloseable {
    private static final int PAGE_BYTES = 1 << 20;

    private final JsonAnswer answer;
    private final JsonParser json;
    private final boolean isWrite;
    private long revision;
    private boolean succeeded;
    private @Nullable Responder member;
    private boolean isInList;

    TxnAnswer(JsonAnswer answer, boolean isWrite) throws RequestException {
        this.answer = answer;
        this.isWrite = isWrite;
        json = answer.parser();
        try {
            readHead();
        } catch (IOException e) {
            answer.close();
            throw answer.failure(e, isWrite);
        }
    }

    private void readHead() throws IOException {
        require(json.nextToken() == JsonToken.START_OBJECT);
        for (String field = nextField(); !"results".equals(field); field = nextField()) {
            switch (field) {
                case null -> require(false);
                case "revision" -> revision = json.getLongValue();
                case "succeeded" -> succeeded = json.getBooleanValue();
                case "member" -> member = answer.read(Responder.class);
                default -> json.skipChildren();
            }
        }
        require(json.isExpectedStartArrayToken());
    }

    public long revision() {
        return revision;
    }

    public boolean succeeded() {
        return succeeded;
    }

    /// Null unless the request has asked for details.
    public @Nullable Responder member() {
        return member;
    }

    /// The result of the next operation, whose list of keys is empty if it has one; null after the last.
    public @Nullable OperationOutput nextResult() throws RequestException {
        try {
            return json.nextToken() == JsonToken.END_ARRAY ? null : readResult();
        } catch (IOException e) {
            throw answer.failure(e, isWrite);
        }
    }

    /// Like [#nextResult], for a transaction with one operation.
    public OperationOutput onlyResult() throws RequestException {
        OperationOutput result = nextResult();
        if (result == null) {
            throw answer.failure(new JsonParseException(json, "no result"), isWrite);
        }
        return result;
    }

    private OperationOutput readResult() throws IOException {
        require(json.isExpectedStartObjectToken());
        Long after = null;
        Long count = null;
        Boolean more = null;
        Long deleted = null;
        NestedTxn nested = null;
        String field = nextField();
        for (; field != null && !field.equals("kvs") && !field.equals("previous"); field = nextField()) {
            switch (field) {
                case "revision" -> after = json.getLongValue();
                case "count" -> count = json.getLongValue();
                case "more" -> more = json.getBooleanValue();
                case "deleted" -> deleted = json.getLongValue();
                case "txn" -> nested = answer.read(NestedTxn.class);
                default -> json.skipChildren();
            }
        }
        isInList = field != null;
        require(!isInList || json.isExpectedStartArrayToken());
        return new OperationOutput(after, count, more, deleted, nested, "kvs".equals(field) ? List.of() : null,
                "previous".equals(field) ? List.of() : null);
    }

    /// The next keys of the current result; empty after the last.
    public List<KeyValue> nextKeys() throws RequestException {
        List<KeyValue> page = new ArrayList<>();
        try {
            for (long bytes = 0; isInList && bytes < PAGE_BYTES && page.size() < RangeResponse.KEYS_MAX;) {
                if (json.nextToken() == JsonToken.END_ARRAY) {
                    isInList = false;
                    while (nextField() != null) {
                        json.skipChildren();
                    }
                } else {
                    KeyValue kv = answer.read(KeyValue.class);
                    page.add(kv);
                    bytes += kv.key().size() + kv.value().size();
                }
            }
        } catch (IOException e) {
            throw answer.failure(e, isWrite);
        }
        return page;
    }

    /// Moves to the value of the next field, and returns its name; null at the end of the object.
    private @Nullable String nextField() throws IOException {
        String name = json.nextFieldName();
        if (name != null) {
            json.nextToken();
        }
        return name;
    }

    private void require(boolean isExpected) throws JsonParseException {
        if (!isExpected) {
            throw new JsonParseException(json, "not the result of a transaction");
        }
    }

    @Override
    public void close() {
        answer.close();
    }
}
