package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ApiJson;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Problem;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Ranges, sorting, previous values and the other options of etcd's key methods, under `/v1`.
class KeyOptionsTest extends ServerTest {
    private static String transaction(String steps) {
        return ("{'then':[" + steps + "]}").replace('\'', '"');
    }

    private String run(String steps) throws Exception {
        return ask("POST /v1/txn", transaction(steps)).body().replace('"', '\'');
    }

    private void put(String key, String value) throws Exception {
        assertThat(run("{'put':'" + key + "','value':'" + value + "'}")).contains("'succeeded':true");
    }

    private List<String> found(String step) throws Exception {
        TxnResponse response = ApiJson.lenient().readValue(ask("POST /v1/txn", transaction(step)).body(), TxnResponse.class);
        return response.results().getFirst().kvs().stream().map(kv -> kv.key() + "=" + kv.value()).toList();
    }

    private List<String> listed(String query) throws Exception {
        List<String> keys = new ArrayList<>();
        String next = null;
        do {
            String body = ask("GET /v1/kv?limit=1&" + query + (next == null ? "" : "&page=" + next)).body();
            RangeResponse page = ApiJson.strict().readValue(body, RangeResponse.class);
            page.kvs().stream().map(KeyValue::key).forEach(key -> keys.add(key.toString()));
            next = page.next();
        } while (next != null);
        return keys;
    }

    @Test
    void aListHasTheKeysBetweenItsBounds() throws Exception {
        for (String key : List.of("a", "b", "c", "d")) {
            put(key, "v");
        }
        assertThat(listed("from=b&end=d")).containsExactly("b", "c");
        assertThat(listed("from=c")).containsExactly("c", "d");
        assertThat(listed("end=c")).containsExactly("a", "b");
        assertThat(listed("from=c&end=b")).isEmpty();
        assertThat(ask("GET /v1/kv?from=b&count").body()).isEqualTo("{\"revision\":5,\"count\":3}");
        assertThat(ask("GET /v1/kv?prefix=a&end=b").body()).contains("parameters prefix and end cannot be combined");
    }

    @Test
    void aRangeCanBeginAndEndAmongLongKeysWithTheSameStart() throws Exception {
        String start = "k".repeat(1_100);
        for (int i = 1; i <= 5; i++) {
            put(start + i, "v");
        }
        assertThat(listed("from=" + start + "2&end=" + start + "5")).containsExactly(start + 2, start + 3, start + 4);
    }

    @Test
    void aGetSortsBeforeItAppliesItsLimit() throws Exception {
        put("b", "3");
        put("c", "1");
        put("a", "2");
        put("c", "1");
        assertThat(found("{'get':'a','end':'c'}")).containsExactly("a=2", "b=3");
        assertThat(found("{'get':'','end':'\\u0000','read':{'sort':'value','limit':2}}")).containsExactly("c=1", "a=2");
        assertThat(found("{'get':'','end':'\\u0000','read':{'sort':'createRevision','only':'keys'}}")).containsExactly("b=", "c=", "a=");
        assertThat(found("{'get':'','prefix':true,'read':{'sort':'modRevision','descending':true}}")).containsExactly("c=1", "a=2", "b=3");
        assertThat(found("{'get':'b','end':'\\u0000','read':{'sort':'version','descending':true,'limit':1}}")).containsExactly("c=1");
        assertThat(found("{'get':'','end':'\\u0000','read':{'revision':2}}")).containsExactly("b=3");
        assertThat(run("{'get':'b','end':'\\u0000','read':{'only':'count'}}")).endsWith("'results':[{'count':2}]}");
        assertThat(run("{'get':'b','end':'\\u0000','read':{'limit':1}}")).contains("'results':[{'more':true,'kvs':[{'key':'b',");
    }

    @Test
    void aPutCanKeepTheValueOrTheLease() throws Exception {
        String lease = ApiJson.lenient().readTree(ask("POST /v1/leases", "{\"ttlSeconds\":600}").body()).get("id").asText();
        assertThat(run("{'put':'a','keep':['value']}")).contains("key_not_found");
        put("a", "1");
        run("{'put':'a','keep':['value'],'lease':'" + lease + "'}");
        assertThat(found("{'get':'a'}")).containsExactly("a=1");
        assertThat(run("{'put':'a','value':'2','keep':['lease']},{'get':'a'}")).contains("'value':'2'",
                "'lease':" + Long.parseUnsignedLong(lease, 16) + "}");
    }

    @ParameterizedTest
    @CsvSource({"1", "400000"})
    void aRepeatedWriteReturnsThePreviousValuesAgain(int valueBytes) throws Exception {
        String value = "#".repeat(valueBytes);
        for (String key : List.of("a", "b", "c", "d")) {
            put(key, value);
        }
        String steps = "{'put':'a','value':'new','previous':true},{'put':'z','value':'','previous':true},"
                + "{'txn':{'then':[{'delete':'b','end':'e','previous':true}]}}";
        String request = RawClient.request("POST /v1/txn", transaction(steps)).replace("Host:", "Idempotency-Key: once\r\nHost:");
        String first = RawClient.ask(port, request).body();

        assertThat(first.replace(value, "V").replaceAll(",\"createRevision[^}]*", "").replace('"', '\'')).isEqualTo(
                "{'revision':6,'succeeded':true,'results':[{'previous':[{'key':'a','value':'V'}]},{'previous':[]},{'txn':{'succeeded':true,"
                        + "'results':[{'deleted':3,'previous':[{'key':'b','value':'V'},{'key':'c','value':'V'},{'key':'d','value':'V'}]}]}}]}");
        put("b", "later");
        assertThat(RawClient.ask(port, request).body()).isEqualTo(first);
        ask("POST /v1/compact", "{\"revision\":7}");
        assertThat(RawClient.ask(port, request).body()).contains("result_compacted", "\"outcome\":\"applied\"");
        assertThat(found("{'get':'b'}")).containsExactly("b=later");
    }

    @Test
    void detailsNameTheMemberAndTheRevisionAfterEachStep() throws Exception {
        assertThat(ask("POST /v1/txn?details", transaction("{'get':'a'},{'put':'a','value':'1'},{'delete':'b'}")).body().replace('"', '\''))
                .startsWith("{'revision':2,'member':{'clusterId':'9','id':'1','term':3,'leader':'")
                .endsWith("'results':[{'revision':1,'count':0,'kvs':[]},{'revision':2},{'revision':2,'deleted':0}]}");
    }

    @Test
    void aTransactionThatOnlyReadsNeedsNoLogEntry() throws Exception {
        put("a", "1");
        assertThat(found("{'get':'a'}")).containsExactly("a=1");
        assertThat(ask("POST /v1/txn?serializable", transaction("{'get':'a'}")).status()).isEqualTo(200);
        assertThat(requests.view().appliedIndex()).isEqualTo(1);
        assertThat(ask("POST /v1/txn?serializable", transaction("{'delete':'a'}")).body()).contains("cannot be serializable");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'put':'a','value':'1','end':'b'}        | a step without "get" or "delete" has the field "end"; remove the field
            {'get':'a','previous':true}              | a step without "put" or "delete" has the field "previous"; remove the field
            {'delete':'a','read':{'limit':1}}        | a step without "get" has the field "read"; remove the field
            {'delete':'a','keep':['value']}          | a step without "put" has the field "keep"; remove the field
            {'delete':'a','end':''}                  | a step has an empty "end"; remove it, or use "\\u0000" for no upper bound
            {'delete':'a','end':'b','prefix':true}   | a step has both "end" and "prefix"; remove "prefix"
            {'put':'a','value':'1','keep':['value']} | a put both sets and keeps its value; remove one of them
            {'put':'a','keep':['lease']}             | a step is incomplete; it needs exactly one of put (with a value), get, delete and txn
            {'put':'a','keep':[null]}                | keep is "null"; it must be one of value and lease
            {'get':'a','read':{'only':'values'}}     | only is "values"; it must be one of keys and count
            {'get':'a','read':{'limit':0}}           | limit is 0; it must be 1 or more
            """)
    void contradictoryFieldsAreRefused(String step, String detail) throws Exception {
        assertThat(ApiJson.lenient().readValue(ask("POST /v1/txn", transaction(step)).body(), Problem.class).detail()).isEqualTo(detail);
    }
}
