package dev.raftd;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.elements.ClassesShouldConjunction;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.requests.Requests;
import dev.raftd.server.replica.watch.Watches;
import dev.raftd.server.start.settings.Dialect;
import dev.raftd.server.start.settings.Sources;
import dev.raftd.system.PrivateFiles;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/// The rules about dependencies that neither the modules nor `LayersTest` enforce. A new dependency is a design decision: describe it in
/// ARCHITECTURE.md, with the reason.
@AnalyzeClasses(packages = "dev.raftd", importOptions = {DoNotIncludeTests.class, ArchitectureTest.DoNotIncludeFixtures.class})
@ArchTag("full")
@ArchTag("gate")
final class ArchitectureTest {
    private static final String CORE = "dev.raftd.raft";
    private static final String SERVER = "dev.raftd.server";
    private static final String SIMULATION = "dev.raftd.simulation";
    private static final String GATE = SERVER + ".access.gate";
    private static final DescribedPredicate<JavaClass> DAEMON = resideInAnyPackage(SERVER + "..", SIMULATION + "..");
    /// What runs on the raft loop.
    private static final DescribedPredicate<JavaClass> REPLICA = resideInAPackage(SERVER + ".replica..")
            .and(DescribedPredicate.not(resideInAnyPackage(SERVER + ".replica.statecheck", SERVER + ".replica.watch")));
    /// These have the same fields as etcd's structs. Callers use their builders.
    private static final List<String> ETCD_RECORDS = List.of("Config", "Message");

    static final class DoNotIncludeFixtures implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar") && !location.contains("/quick/test-classes/");
        }
    }

    @ArchTest
    static final ArchRule noCycles = slices().matching("dev.raftd.(**)").should().beFreeOfCycles()
            .because("each package must be understandable without the packages that use it");

    @ArchTest
    static final ArchRule raftpbIsALeaf = onlyDependOn("dev.raftd.raftpb", "dev.raftd.raftpb", "com.google.protobuf..")
            .because("all other packages use its types");

    @ArchTest
    static final ArchRule quorumIsALeaf = onlyDependOn("dev.raftd.quorum", "dev.raftd.quorum")
            .because("quorum arithmetic needs only numbers");

    @ArchTest
    static final ArchRule trackerUsesOnlyQuorumAndRaftpb = onlyDependOn("dev.raftd.tracker", "dev.raftd.tracker", "dev.raftd.quorum",
            "dev.raftd.raftpb").because("progress tracking does not depend on how the leader uses it");

    @ArchTest
    static final ArchRule confChangeIsPure = onlyDependOn("dev.raftd.confchange", "dev.raftd.confchange", "dev.raftd.tracker",
            "dev.raftd.quorum", "dev.raftd.raftpb").because("the next configuration depends only on the current one and the change");

    @ArchTest
    static final ArchRule coreIsSelfContained = onlyDependOn(CORE, CORE, "dev.raftd.confchange", "dev.raftd.tracker",
            "dev.raftd.quorum", "dev.raftd.raftpb").because("the core is a library without I/O that can be used by itself");

    @ArchTest
    static final ArchRule diagnosisIsPure = onlyDependOn("dev.raftd.why", "dev.raftd.why", "dev.raftd.api", "dev.raftd.condition",
            "dev.raftd.quorum", "dev.raftd.text", "com.fasterxml.jackson.annotation")
            .because("the same evidence must give the same diagnosis");

    @ArchTest
    static final ArchRule diagnosisReadsNoText = noClasses().that().resideInAPackage("dev.raftd.why").should().dependOnClassesThat()
            .haveNameMatching("dev\\.raftd\\.text\\.(?!DurationText|PrintedCommand).*")
            .because("the same evidence must give the same diagnosis");

    @ArchTest
    static final ArchRule journeyMergeIsPure = onlyDependOn("dev.raftd.journey", "dev.raftd.journey", "dev.raftd.api")
            .because("raftd and raftctl must merge the same timestamps into the same timeline");

    @ArchTest
    static final ArchRule coreIsDeterministic = noClasses()
            .that(resideInAnyPackage("dev.raftd.raftpb", "dev.raftd.quorum", "dev.raftd.tracker", "dev.raftd.confchange", CORE,
                    SERVER + ".store.kv..", SERVER + ".store.mvcc", SERVER + ".store.legacy"))
            .should().dependOnClassesThat(resideInAnyPackage("java.util.concurrent..", "java.nio.file..", "java.nio.channels..",
                    "java.net..", "java.time..", "java.util.logging..", "java.util.random..", "org.slf4j.."))
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.util.Random")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.lang.Thread")
            .orShould().callMethod(System.class, "nanoTime")
            .orShould().callMethod(System.class, "currentTimeMillis")
            .orShould().callMethod(Math.class, "random")
            .because("replay and simulation need a core whose output depends only on its inputs");

    @ArchTest
    static final ArchRule coreUsesNoHashMaps = noClasses()
            .that(resideInAnyPackage("dev.raftd.raftpb", "dev.raftd.quorum", "dev.raftd.tracker", "dev.raftd.confchange", CORE,
                    SERVER + ".store.kv..", SERVER + ".store.mvcc", SERVER + ".store.legacy"))
            .should().dependOnClassesThat().haveFullyQualifiedName("java.util.HashMap")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.util.HashSet")
            .because("the output must not depend on the iteration order of a hash map");

    @ArchTest
    static final ArchRule storageEngineIsPure = onlyDependOn(SERVER + ".store.mvcc", SERVER + ".store.mvcc", "dev.raftd.api",
            "org.pcollections..",
            "java.util.zip")
            .because("the simulation runs the same storage engine as production");

    @ArchTest
    static final ArchRule storeIsPure = onlyDependOn(SERVER + ".store.kv..", SERVER + ".store.kv..", SERVER + ".store.mvcc",
            SERVER + ".store.legacy", CORE,
            "dev.raftd.raftpb",
            "dev.raftd.api", "dev.raftd.confchange",
            "com.google.protobuf..", "org.pcollections..").because("all members must compute the same store from the same log");

    @ArchTest
    static final ArchRule checksArePure = onlyDependOn(SIMULATION + ".check", SIMULATION + ".check", SERVER + ".store.kv..",
            "dev.raftd.raftpb",
            "dev.raftd.api").because("the result must depend only on the history");

    @ArchTest
    static final ArchRule onlyRealDiskAccessesFiles = noClasses()
            .that(DAEMON).and()
            .haveNameNotMatching(".*\\.(RealDisk|DirectoryTarget|RotatingLog)(\\$.*)?")
            .should().dependOnClassesThat().haveFullyQualifiedName("java.nio.file.Files")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.nio.channels.FileChannel")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.io.RandomAccessFile")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.io.FileOutputStream")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.io.FileInputStream")
            .because("the simulated disk must be able to replace every file operation of a member, except for its archive and its logging");

    /// The scenarios of the lab are public. `DevMember` and `EtcdLog` pass on files that [PrivateFiles] has prepared, `PasswordPrompt` opens
    /// the terminal, and the JDK's temporary files are private.
    @ArchTest
    static final ArchRule filesAreCreatedPrivate = noClasses().that()
            .haveNameNotMatching(".*\\.(PrivateFiles|LabRunner|LabLanguage|DevMember|EtcdLog|PasswordPrompt)(\\$.*)?")
            .should().accessTargetWhere(DescribedPredicate.describe("it can create a file", ArchitectureTest::createsFile))
            .because("a file can hold keys, values or credentials, so PrivateFiles must create it");

    private static boolean createsFile(JavaAccess<?> access) {
        String target = access.getTarget().getFullName();
        // FileChannel.open creates a file only with one of these options
        boolean passesCreateOption = target.matches(".*\\.StandardOpenOption\\.CREATE(_NEW)?") && access.getOriginOwner()
                .getAccessesFromSelf().stream().noneMatch(other -> other.getTargetOwner().isEquivalentTo(PrivateFiles.class));
        return passesCreateOption || Stream.of(
                "java.nio.file.Files.(write|writeString|newOutputStream|newBufferedWriter|createFile|createDirectory|createDirectories)\\(.*",
                "java.nio.file.Files.copy\\(.*, java.nio.file.Path.*",
                "java.nio.channels.FileChannel.open\\(java.nio.file.Path, java.util.Set.*",
                "java.io.(FileOutputStream|FileWriter|RandomAccessFile|PrintStream|PrintWriter).<init>\\((java.io.File|java.lang.String)[,)].*",
                "java.io.File.(createNewFile|createTempFile|mkdirs?)\\(.*",
                "java.lang.ProcessBuilder.(Redirect.(to|appendTo)|redirect(Output|Error))\\(java.io.File\\)",
                "com.fasterxml.jackson.*.writeValue\\(java.io.File.*", "ch.qos.logback.*FileAppender.<init>.*").anyMatch(target::matches);
    }

    @ArchTest
    static final ArchRule onlyThePortsUseNetty = noClasses()
            .that(DAEMON.and(DescribedPredicate.not(resideInAnyPackage(SERVER + ".network.net", SERVER + ".protocol.http",
                    SERVER + ".protocol.grpc", SERVER + ".protocol.rest", SERVER + ".protocol.admin", SERVER + ".network.transport.."))))
            .should().dependOnClassesThat(resideInAPackage("io.netty.."))
            .because("the rest of the daemon must run in a single thread with simulated time");

    @ArchTest
    static final ArchRule onlyTheTransportConnects = noClasses()
            .that(DAEMON).and().resideOutsideOfPackage(SERVER + ".network.transport..").and()
            .haveNameNotMatching(".*\\.(S3Connection|SourceChannel)(\\$.*)?")
            .should().dependOnClassesThat(resideInAnyPackage("okhttp3..", "okio..", "java.net.http.."))
            .because("connections to peers must come from the dialer");

    @ArchTest
    static final ArchRule onlyTheArchiveInS3UsesTheAwsSdk = noClasses()
            .that().resideOutsideOfPackage(SERVER + ".lifecycle.archive.s3")
            .should().dependOnClassesThat(resideInAPackage("software.amazon.."))
            .because("a member without a backup in S3 must not load it");

    @ArchTest
    static final ArchRule onlyTheDialerOpensSockets = noClasses()
            .that(DAEMON).and().doNotHaveSimpleName("PeerDialer").and().doNotHaveSimpleName("Listeners")
            .should().callMethod(SocketChannel.class, "open").orShould().callMethod(SocketChannel.class, "open", SocketAddress.class)
            .orShould().callConstructor(Socket.class, String.class, int.class)
            .because("every connection to a peer must be secured in the same way");

    @ArchTest
    static final ArchRule onlyTheGateUsesTheRequestsAndTheWatches = noClasses()
            .that(resideInAPackage(SERVER + "..")).and().resideOutsideOfPackages(SERVER + ".start", GATE, SERVER + ".replica..")
            .should().dependOnClassesThat().belongToAnyOf(Requests.class, Watches.class)
            .because("the caller and the limits of every request must be checked in one place");

    @ArchTest
    static final ArchRule onlyTheGateAndTheUpkeepUseTheReplica = noClasses().that(resideInAPackage(SERVER + "..")).and()
            .resideOutsideOfPackages(SERVER + ".start", GATE, SERVER + ".replica..", SERVER + ".start.upkeep")
            .should().dependOnClassesThat().areAssignableTo(Replica.class)
            .because("code that serves a client must pass the gate");

    @ArchTest
    static final ArchRule noRequestInjectsAFault = noClasses().that().doNotHaveSimpleName("DevControl")
            .should().accessTargetWhere(DescribedPredicate.describe("it is Replica.inject",
                    access -> access.getTargetOwner().isEquivalentTo(Replica.class) && access.getName().equals("inject")))
            .because("only the standard input of a member that 'raftctl dev' has started may cause faults");

    @ArchTest
    static final ArchRule onlyTheCommandsKnowTheDialect = noClasses().that()
            .resideOutsideOfPackages(SERVER + ".start.settings", SERVER + ".start.command")
            .should().dependOnClassesThat().belongToAnyOf(Dialect.class, Sources.class)
            .because("the same configuration must give the same member, whichever command read it");

    @ArchTest
    static final ArchRule onlyThePlanDividesTheHeap = noClasses()
            .that(DAEMON).and().resideOutsideOfPackages(SERVER + ".base.memory", SERVER + ".start.process")
            .should().callMethod(Runtime.class, "maxMemory")
            .because("the sum of all limits must fit into the heap");

    @ArchTest
    static final ArchRule membershipRulesArePure = onlyDependOn(SERVER + ".replica.membership", SERVER + ".replica.membership",
            SERVER + ".store.members", SERVER + ".base.reply",
            SERVER + ".store.kv..", CORE, "dev.raftd.confchange", "dev.raftd.tracker", "dev.raftd.quorum", "dev.raftd.raftpb",
            "dev.raftd.api",
            "dev.raftd.why")
            .because("the decision depends only on the leader's state, not on a clock, disk or network");

    @ArchTest
    static final ArchRule theDecisionOfAStartHasNoIo = noClasses().that().haveNameMatching(".*\\.startup\\.\\w*(Rules|Plan)(\\$.*)?")
            .should().dependOnClassesThat()
            .haveNameMatching(".*\\.(Disk|RealDisk|DataDir\\w*|StartHost|RepairStart|PeerDialer|System|Thread|Instant|Logger)")
            .orShould().callMethodWhere(DescribedPredicate.describe("it looks up host names",
                    call -> call.getName().matches("isSameAs|requireOwnUrl|requireSelfInPeers")))
            .because("the same facts must give the same start, in the daemon and in the simulation");

    @ArchTest
    static final ArchRule theDriverOfACopyHasNoIo = onlyDependOn(SERVER + ".lifecycle.follow", SERVER + ".lifecycle.follow",
            SERVER + ".store.kv..", SERVER + ".store.mvcc",
            SERVER + ".base.reply", SERVER + ".base.task", "dev.raftd.api", "java.util.concurrent..", "org.slf4j")
            .because("it decides when a copy stops and takes over, so the simulation must run it");

    @ArchTest
    static final ArchRule transportDoesNotUseTheLog = noClasses().that(resideInAPackage(SERVER + ".network.transport.."))
            .should().dependOnClassesThat(resideInAnyPackage(SERVER + ".store.log..", SERVER + ".base.disk"))
            .because("it reaches the member's state only through the replica's interface");

    @ArchTest
    static final ArchRule simulationReplacesTheServer = noClasses().that(resideInAPackage(SIMULATION + ".."))
            .should().dependOnClassesThat(resideInAnyPackage(SERVER + ".start", SERVER + ".protocol.http"))
            .because("it runs the real replica and simulates threads, sockets and clients itself");

    @ArchTest
    static final ArchRule daemonCommandsHaveNoLoggerConstants = noFields().that().areDeclaredInClassesThat()
            .resideInAPackage(SERVER + ".start.command")
            .should().haveRawType(Logger.class)
            .because("each command loads the classes of all commands, and the first logger starts Logback, which slows down --version");

    @ArchTest
    static final ArchRule simulatedCodeReadsNoClock = noClasses()
            .that(resideInAnyPackage("dev.raftd.node", "dev.raftd.recording", SERVER + ".store..", SERVER + ".base.disk",
                    SERVER + ".insight.inspect", SERVER + ".insight.journey",
                    SERVER + ".lifecycle.incarnation", SERVER + ".lifecycle.follow", SERVER + ".base.task", SIMULATION + "..").or(REPLICA))
            .and().haveNameNotMatching(".*\\.(ReplicaThreads|SimulationRunner)(\\$.*)?")
            .should().callMethod(System.class, "nanoTime")
            .orShould().callMethod(System.class, "currentTimeMillis")
            .orShould().callMethod(Math.class, "random")
            .orShould().callMethod(UUID.class, "randomUUID")
            .orShould().callMethod(Instant.class, "now")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.util.Random")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.util.concurrent.ThreadLocalRandom")
            .orShould().dependOnClassesThat().haveFullyQualifiedName("java.security.SecureRandom")
            .because("the seed must determine everything that happens in a simulation");

    @ArchTest
    static final ArchRule formattingDoesNotDependOnTheDefaultLocale = noClasses()
            .should().callMethod(String.class, "format", String.class, Object[].class)
            .orShould().callMethod(String.class, "formatted", Object[].class)
            .orShould().callMethod(PrintStream.class, "printf", String.class, Object[].class)
            .orShould().callMethod(PrintWriter.class, "printf", String.class, Object[].class)
            .because("the default locale may use other digits, which would break file names, checksums and handshakes");

    @ArchTest
    static final ArchRule theReplicaAndTheStoreDoNotParseCommandsOrJson = noClasses()
            .that(resideInAnyPackage(SERVER + ".store..", SERVER + ".base.disk").or(REPLICA))
            .should().dependOnClassesThat(resideInAnyPackage("picocli..", "org.jline..", "com.fasterxml.jackson.databind.."))
            .because("only the outer packages parse commands and JSON");

    /// With unique names, a reader knows the class without looking at the imports. A nested type is known by its outer type.
    @ArchTest
    static void topLevelNamesAreUsedOnce(JavaClasses classes) {
        Map<String, List<String>> bySimpleName = classes.stream().filter(ArchitectureTest::isNamedHere).filter(JavaClass::isTopLevelClass)
                .collect(Collectors.groupingBy(JavaClass::getSimpleName, TreeMap::new,
                        Collectors.mapping(JavaClass::getName, Collectors.toList())));
        bySimpleName.remove("Main");
        assertThat(bySimpleName.values()).hasSizeGreaterThan(500).allSatisfy(names -> assertThat(names).hasSize(1));
    }

    /// The compiler does not notice swapped arguments of the same type.
    @ArchTest
    static void constructorsTakeAtMostFiveParametersOfOneType(JavaClasses classes) {
        assertThat(classes.stream().filter(ArchitectureTest::isNamedHere)
                .filter(c -> c.getConstructors().stream().anyMatch(ArchitectureTest::hasManyParametersOfOneType))
                .map(JavaClass::getSimpleName)).containsExactlyInAnyOrderElementsOf(ETCD_RECORDS);
    }

    private static boolean hasManyParametersOfOneType(JavaConstructor constructor) {
        return constructor.getRawParameterTypes().stream()
                .collect(Collectors.groupingBy(JavaClass::getName, Collectors.counting()))
                .values().stream().anyMatch(count -> count > 5);
    }

    /// Excludes anonymous and generated classes, and `package-info`.
    private static boolean isNamedHere(JavaClass type) {
        return !type.isAnonymousClass() && !type.getSimpleName().equals("package-info") && !type.getName().contains(".EtcdApi");
    }

    private static ClassesShouldConjunction onlyDependOn(String thePackage,
            String... others) {
        String[] allowed = Stream.concat(Stream.of("java.lang..", "java.util", "java.util.function", "java.util.stream", "java.nio",
                "java.nio.charset", "java.io", "org.jspecify..", "dev.raftd"), Stream.of(others)).toArray(String[]::new);
        return classes().that(resideInAPackage(thePackage)).should().onlyDependOnClassesThat(resideInAnyPackage(allowed));
    }
}
