package dev.raftd.ctl.kubernetes;

import static dev.raftd.ctl.kubernetes.StoredSamples.json;
import static dev.raftd.ctl.kubernetes.StoredSamples.stored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.view.KubernetesValues;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplyFormTest {
    private static final String MANAGED = "{'managedFields': [{'fieldsV1': {'f:metadata': {}}}]}";

    private static ApplyForm sample(String name) throws UndecodableException {
        return ApplyForm.of(stored(name));
    }

    private static ApplyForm form(String apiVersion, String kind, String metadata, String spec) throws UndecodableException {
        return ApplyForm.of(Bytes.utf8(
                json("{'apiVersion': '" + apiVersion + "', 'kind': '" + kind + "', 'metadata': " + metadata + ", 'spec': " + spec + "}")
                        .toString()));
    }

    @Test
    void keepsTheSpecWithoutTheStatusAndTheAssignedMetadata() throws Exception {
        ApplyForm form = sample("Deployment");
        assertThat(form.object().fieldNames()).toIterable().containsExactlyInAnyOrder("apiVersion", "kind", "metadata", "spec");
        assertThat(form.object().get("spec")).isEqualTo(StoredValue.decode(stored("Deployment")).get("spec"));
        assertThat(form.warnings()).isEmpty();
        assertThat(sample("Secret").object().get("metadata")).isEqualTo(json("{'name': 'credentials', 'namespace': 'shop'}"));
    }

    @Test
    void undoesADeletionThatHasBegun() throws Exception {
        String metadata = "{'deletionTimestamp': 't', 'deletionGracePeriodSeconds': 0, 'finalizers': ['foregroundDeletion', 'a/b']}";
        assertThat(form("v1", "Pod", metadata, "{}").object().get("metadata")).isEqualTo(json("{'finalizers': ['a/b']}"));
    }

    @Test
    void aServiceKeepsOnlyTheAddressAndPortsThatAClientChose() throws Exception {
        JsonNode assigned = sample("Service").object();
        assertThat(assigned.toString()).doesNotContain("clusterIP", "nodePort");

        String owned = """
                {'managedFields': [{'fieldsV1': {'f:spec': {'f:clusterIP': {}, 'f:ports': {
                 'k:{\\'port\\':1}': {'.': {}, 'f:nodePort': {}}, 'k:{\\'port\\':2}': {'.': {}}}}}}]}""";
        String spec = "{'clusterIP': '10.96.0.10', 'ports': [{'port': 1, 'nodePort': 30001}, {'port': 2%s}]}";
        assertThat(form("v1", "Service", owned, spec.replace("%s", ", 'nodePort': 30002")).object().get("spec"))
                .hasToString(json(spec.replace("%s", "")).toString());
        assertThat(form("v1", "Service", MANAGED, "{'clusterIP': 'None'}").object().at("/spec/clusterIP").asText()).isEqualTo("None");
    }

    @Test
    void withoutManagedFieldsAServiceKeepsItsAddressAndPorts() throws Exception {
        String spec = "{'clusterIP': '10.96.0.10', 'ports': [{'port': 1, 'nodePort': 30001}]}";
        assertThat(form("v1", "Service", "{}", spec).object().get("spec").toString()).isEqualTo(json(spec).toString());
    }

    @Test
    void warnsOfUnknownFields() throws Exception {
        assertThat(ApplyForm.of(KubernetesValues.protobuf("example.com/v1", "Thing", "web", "a")).warnings()).singleElement().asString()
                .startsWith("has fields that this raftctl does not know");
    }

    @Test
    void aJobLosesOnlyAGeneratedSelector() throws Exception {
        assertThat(sample("Job").object().toString()).doesNotContain("controller-uid").contains("job-name");
        assertThat(form("batch/v1", "Job", "{}", "{'manualSelector': true, 'selector': {}}").object().get("spec").has("selector")).isTrue();
    }

    @Test
    void aVolumeWaitsForAClaimOfTheSameName() throws Exception {
        assertThat(form("v1", "PersistentVolume", "{}", "{'claimRef': {'name': 'a', 'uid': 'u'}}").object().at("/spec/claimRef"))
                .isEqualTo(json("{'name': 'a'}"));
    }

    @Test
    void aClaimKeepsItsVolumeAndSaysHowToFreeIt() throws Exception {
        ApplyForm form = form("v1", "PersistentVolumeClaim", "{}", "{'volumeName': 'pv1'}");
        assertThat(form.object().at("/spec/volumeName").asText()).isEqualTo("pv1");
        assertThat(form.warnings()).singleElement().asString().contains("kubectl patch pv ");
    }

    @Test
    void aPodIsScheduledAgainButACustomKindOfThatNameIsLeftAlone() throws Exception {
        assertThat(form("v1", "Pod", MANAGED, "{'nodeName': 'n', 'ephemeralContainers': [{}]}").object().get("spec")).isEmpty();
        assertThat(form("example.com/v1", "Pod", MANAGED, "{'nodeName': 'n'}").object().get("spec")).hasSize(1);
    }

    @Test
    void aDefinitionIsConvertedAsTheApiServerDoes() throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        JsonNode served = mapper.readTree(StoredSamples.ofKubectl("CustomResourceDefinition"));
        JsonNode form = mapper.readTree(sample("CustomResourceDefinition").object().toString());
        assertThat(form.get("apiVersion")).isEqualTo(served.get("apiVersion"));
        assertThat(form.get("spec")).isEqualTo(served.get("spec"));
    }

    @Test
    void warnsOfAnOwnerAndOfAVersionThatMayNotBeServed() throws Exception {
        assertThat(sample("Pod").warnings()).singleElement().asString().startsWith("belongs to ReplicaSet web; ");
        ApplyForm same = form("resource.k8s.io/v1beta2", "DeviceClass", "{}", "{}");
        assertThat(same.object().get("apiVersion").asText()).isEqualTo("resource.k8s.io/v1");
        assertThat(same.warnings()).hasSize(1);
        ApplyForm other = form("resource.k8s.io/v1beta1", "DeviceClass", "{}", "{}");
        assertThat(other.object().get("apiVersion").asText()).isEqualTo("resource.k8s.io/v1beta1");
        assertThat(other.warnings()).hasSize(1);
    }

    @Test
    void refusesOtherJson() {
        assertThatThrownBy(() -> ApplyForm.of(Bytes.utf8("{}"))).hasMessage("is not a Kubernetes object");
    }

    private static ApplyForm object(String fields) throws UndecodableException {
        return ApplyForm.of(Bytes.utf8(json("{" + fields + "}").toString()));
    }

    @Test
    void onlyATokenSecretLosesItsTokenAndTheUidOfItsAccount() throws Exception {
        String secret = """
                'apiVersion': 'v1', 'kind': 'Secret', 'data': {'namespace': 'c2hvcA==', 'token': 'b2xk'}, 'metadata': {'annotations':
                {'kubernetes.io/service-account.name': 'ci', 'kubernetes.io/service-account.uid': '1111'}}, 'type':""";
        ApplyForm token = object(secret + "'kubernetes.io/service-account-token'");
        assertThat(token.object().toString()).contains("service-account.name", "c2hvcA==").doesNotContain("1111", "b2xk");
        assertThat(token.warnings()).singleElement().asString().contains("create ServiceAccount ci first");
        assertThat(object(secret + "'Opaque'").object().toString()).contains("1111", "b2xk");
    }

    @Test
    void recognizesJobsAndPodsThatHaveFinished() throws Exception {
        String job = "'apiVersion': 'batch/v1', 'kind': 'Job', 'metadata': {}, 'status': {'conditions': [{'type': 'TYPE', 'status': 'IS'}]}";
        for (String type : List.of("Complete", "Failed", "SuccessCriteriaMet", "FailureTarget", "Suspended")) {
            assertThat(object(job.replace("TYPE", type).replace("IS", "True")).isFinished()).as(type).isEqualTo(!type.equals("Suspended"));
            assertThat(object(job.replace("TYPE", type).replace("IS", "False")).isFinished()).as(type).isFalse();
        }
        for (String phase : List.of("Succeeded", "Failed", "Running", "Pending")) {
            String rest = "'metadata': {}, 'status': {'phase': '" + phase + "'}";
            assertThat(object("'apiVersion': 'v1', 'kind': 'Pod', " + rest).isFinished()).as(phase).isEqualTo(phase.endsWith("ed"));
            assertThat(object("'apiVersion': 'v1', 'kind': 'PersistentVolume', " + rest).isFinished()).as(phase).isFalse();
        }
    }
}
