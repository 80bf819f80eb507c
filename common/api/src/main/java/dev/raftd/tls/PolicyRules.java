package dev.raftd.tls;

import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.x509.Extension;
import org.jspecify.annotations.Nullable;

/// A certificate's policies, and what it demands of the policies below it (RFC 5280, section 6.1).
///
/// @param mappings the policies that replace a policy below this certificate
/// @param skips    how many certificates may follow before each restriction starts
record PolicyRules(Set<String> policies, Map<String, Set<String>> mappings, Skips skips, boolean isSelfIssued) {
    private static final String ANY = "2.5.29.32.0";
    private static final int NEVER = Integer.MAX_VALUE;

    record Skips(int explicitPolicy, int mapping, int anyPolicy) {
        Skips after(PolicyRules ca) {
            int used = ca.isSelfIssued ? 0 : 1;
            return new Skips(Math.min(explicitPolicy - used, ca.skips.explicitPolicy), Math.min(mapping - used, ca.skips.mapping),
                    Math.min(anyPolicy - used, ca.skips.anyPolicy));
        }
    }

    static PolicyRules of(X509Certificate certificate) {
        Set<String> policies = new HashSet<>();
        for (ASN1Encodable policy : Der.elements(Der.extension(certificate, Extension.certificatePolicies))) {
            if (!policies.add(Der.oid(Der.elements(policy).getFirst()))) {
                throw new IllegalArgumentException("it lists a policy twice");
            }
        }
        Map<String, Set<String>> mappings = new HashMap<>();
        for (ASN1Encodable mapping : Der.elements(Der.extension(certificate, Extension.policyMappings))) {
            List<ASN1Encodable> pair = Der.elements(mapping);
            mappings.computeIfAbsent(Der.oid(pair.get(0)), _ -> new HashSet<>()).add(Der.oid(pair.get(1)));
        }
        ASN1Primitive constraints = Der.extension(certificate, Extension.policyConstraints);
        ASN1Primitive any = Der.extension(certificate, Extension.inhibitAnyPolicy);
        Skips skips = new Skips(count(constraints, 0), count(constraints, 1), any == null ? NEVER : count(ASN1Integer.getInstance(any)));
        return new PolicyRules(policies, mappings, skips,
                Arrays.equals(certificate.getIssuerX500Principal().getEncoded(), certificate.getSubjectX500Principal().getEncoded()));
    }

    private static int count(@Nullable ASN1Primitive constraints, int tag) {
        return Der.field(constraints, tag).map(field -> count(ASN1Integer.getInstance(field, false))).orElse(NEVER);
    }

    private static int count(ASN1Integer number) {
        return number.intValueExact() < 0 ? NEVER : number.intValueExact();
    }

    /// Whether some policy holds along the whole path, or no CA demands one. Any policy will do, so only the last level of the
    /// standard's tree is needed.
    ///
    /// @param path from the certificate below the trusted CA down to the leaf
    static boolean hold(List<PolicyRules> path) {
        Set<String> expected = Set.of(ANY);
        Skips left = new Skips(NEVER, NEVER, NEVER);
        boolean allHavePolicies = true;
        for (PolicyRules ca : path.subList(0, path.size() - 1)) {
            allHavePolicies &= !ca.policies.isEmpty();
            Set<String> valid = ca.matching(expected, left.anyPolicy > 0 || ca.isSelfIssued);
            expected = new HashSet<>(valid);
            expected.removeAll(ca.mappings.keySet());
            for (Map.Entry<String, Set<String>> mapping : ca.mappings.entrySet()) {
                if (left.mapping > 0 && allHavePolicies && (mapping.getKey().equals(ANY) || mapping.getValue().contains(ANY))) {
                    return false;
                }
                if (left.mapping > 0 && (valid.contains(mapping.getKey()) || valid.contains(ANY))) {
                    expected.addAll(mapping.getValue());
                }
            }
            left = left.after(ca);
        }
        PolicyRules leaf = path.getLast();
        return (left.explicitPolicy > 1 && leaf.skips.explicitPolicy > 0) || !leaf.matching(expected, left.anyPolicy > 0).isEmpty();
    }

    private Set<String> matching(Set<String> expected, boolean allowsAny) {
        Set<String> valid = new HashSet<>(policies);
        valid.removeIf(policy -> policy.equals(ANY) || !(expected.contains(policy) || expected.contains(ANY)));
        if (allowsAny && policies.contains(ANY)) {
            valid.addAll(expected);
        }
        return valid;
    }
}
