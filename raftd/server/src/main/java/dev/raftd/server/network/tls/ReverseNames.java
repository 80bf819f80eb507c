package dev.raftd.server.network.tls;

import dev.raftd.server.base.disk.RealDisk;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds all names of an address. The JDK and the C library return only the first, but a pod has one for each of its services.
///
/// @param nameServers a URL of JNDI; `dns:` stands for the machine's name servers
record ReverseNames(Path hostsFile, String nameServers) {
    static final ReverseNames SYSTEM = new ReverseNames(Path.of(System.getProperty("jdk.net.hosts.file", "/etc/hosts")), "dns:");

    private static final Logger LOG = LoggerFactory.getLogger(ReverseNames.class);

    /// The names in lower case, without a final dot. Blocks.
    List<String> of(InetAddress address) {
        List<String> local = inHostsFile(address);
        return (local.isEmpty() ? inDns(address) : local).stream().map(name -> name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
                .toList();
    }

    private List<String> inHostsFile(InetAddress address) {
        try {
            return new String(RealDisk.readSmallFile(hostsFile), StandardCharsets.UTF_8).lines()
                    .map(line -> line.replaceFirst("#.*", "").strip().split("\\s+")).filter(words -> spells(words[0], address))
                    .flatMap(words -> Stream.of(words).skip(1)).toList();
        } catch (IOException e) {
            LOG.debug("cannot read {}", hostsFile, e);
            return List.of();
        }
    }

    private static boolean spells(String text, InetAddress address) {
        try {
            return InetAddress.ofLiteral(text).equals(address);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @SuppressWarnings("BanJNDI") // the name has only digits, and the provider of DNS returns only strings
    private List<String> inDns(InetAddress address) {
        Properties options = new Properties();
        options.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        options.setProperty(Context.PROVIDER_URL, nameServers);
        // three seconds for each server, because the handshake has ten
        options.setProperty("com.sun.jndi.dns.timeout.retries", "2");
        try {
            DirContext dns = new InitialDirContext(options);
            try {
                Attribute names = dns.getAttributes(pointerName(address), new String[]{"PTR"}).get("PTR");
                return names == null ? List.of() : Collections.list(names.getAll()).stream().map(String::valueOf).toList();
            } finally {
                dns.close();
            }
        } catch (NamingException e) {
            LOG.debug("found no names of {}", address, e);
            return List.of();
        }
    }

    private static String pointerName(InetAddress address) {
        return address instanceof Inet4Address
                ? String.join(".", List.of(address.getHostAddress().split("\\.")).reversed()) + ".in-addr.arpa"
                : String.join(".", List.of(HexFormat.of().formatHex(address.getAddress()).split("")).reversed()) + ".ip6.arpa";
    }
}
