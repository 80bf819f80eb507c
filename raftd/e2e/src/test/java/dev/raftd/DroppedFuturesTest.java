package dev.raftd;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A future that no code reads swallows its failure. Error Prone cannot check that here, because it would also report every write to a
/// Netty channel. The tasks of Netty's event loops report their failures anyway.
final class DroppedFuturesTest {
    @Test
    void theDaemonDropsOnlyFuturesWhoseTasksReportTheirFailures() throws Exception {
        List<Path> classes = new ArrayList<>();
        for (String module : List.of("disk", "server", "simulation")) {
            try (Stream<Path> files = Files.walk(Path.of(System.getProperty("top.dir"), "raftd", module, "target/classes"))) {
                files.filter(each -> each.toString().endsWith(".class")).forEach(classes::add);
            }
        }
        assertThat(classes).extracting(file -> file.getFileName().toString()).contains("RealDisk.class", "Raftd.class", "World.class");
        Set<String> dropping = new TreeSet<>();
        for (Path file : classes) {
            for (MethodModel method : ClassFile.of().parse(file).methods()) {
                if (method.code().filter(DroppedFuturesTest::dropsFuture).isPresent()) {
                    dropping.add(file.getFileName().toString().replace("class", method.methodName().stringValue()));
                }
            }
        }
        assertThat(dropping).as("methods that drop a future; pass it to Uncaught.watch")
                .containsExactly("Uncaught.watch");
    }

    private static boolean dropsFuture(CodeModel method) {
        List<Instruction> code = method.elementStream().filter(Instruction.class::isInstance).map(Instruction.class::cast).toList();
        return IntStream.range(0, code.size()).anyMatch(i -> code.get(i) instanceof InvokeInstruction call
                && call.type().stringValue().matches(".*\\)Ljava/util/concurrent/\\w*(Future|Stage);")
                && dropsValue(code.subList(i + 1, code.size())));
    }

    /// Also true for `var _ =`.
    private static boolean dropsValue(List<Instruction> rest) {
        if (!(rest.getFirst() instanceof StoreInstruction store)) {
            return rest.getFirst().opcode() == Opcode.POP;
        }
        return rest.stream().skip(1).takeWhile(next -> !(next instanceof StoreInstruction again && again.slot() == store.slot()))
                .noneMatch(next -> next instanceof LoadInstruction load && load.slot() == store.slot());
    }
}
