package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PeerDocumentsTest {
    @Test
    void membersHaveTheFieldsOfEtcdInItsOrder() {
        List<Member> members = List.of(new Member(1, "http://a:1", "http://a:2", false, true, null, "a", List.of("http://a:3")),
                new Member(2, "http://b:1", "http://b:2", true, false, null, "b", List.of()),
                new Member(Long.MAX_VALUE, "http://c:1", null, true, false, null, null, List.of()));
        assertThat(PeerDocuments.members(new MembersResponse("1", 1, members, null))).isEqualTo("""
                [{"id":1,"peerURLs":["http://a:1"],"name":"a","clientURLs":["http://a:2","http://a:3"]},\
                {"id":2,"peerURLs":["http://b:1"],"isLearner":true,"name":"b","clientURLs":["http://b:2"]},\
                {"id":9223372036854775807,"peerURLs":["http://c:1"],"isLearner":true}]
                """);
    }

    @Test
    void aMemberThatKnowsNoMembersHasNoList() {
        assertThat(PeerDocuments.members(new MembersResponse("1", 0, List.of(), null))).isNull();
    }
}
