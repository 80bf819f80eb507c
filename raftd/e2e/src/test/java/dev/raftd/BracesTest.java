package dev.raftd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.DoWhileLoopTree;
import com.sun.source.tree.EnhancedForLoopTree;
import com.sun.source.tree.ForLoopTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.WhileLoopTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every `if`, `else` and loop has braces, which the formatter cannot add. javac's parser checks that ten times as fast as Checkstyle.
final class BracesTest {
    @Test
    @Tag("full")
    @Tag("gate")
    void allSourcesHaveBraces() throws IOException {
        for (Path sources : Modules.directories("src")) {
            assertThat(linesWithoutBraces(sources)).isEmpty();
        }
    }

    @Test
    void missingBracesAreFound(@TempDir Path dir) throws IOException {
        Files.writeString(dir.resolve("A.java"), """
                class A { void f() {
                    if (a) {} else if (b) {} else {}
                    if (a) f();
                    if (a) {} else f();
                    for (;;) f();
                    for (var x : xs) f();
                    while (a) f();
                    do f(); while (a);
                }}""");
        assertThat(linesWithoutBraces(dir)).map(place -> place.substring(place.lastIndexOf(':') + 1))
                .containsExactly("3", "4", "5", "6", "7", "8");
    }

    private static List<String> linesWithoutBraces(Path dir) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> places = new ArrayList<>();
        try (Stream<Path> files = Files.walk(dir); StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(null, manager, null, List.of("-proc:none"), null,
                    manager.getJavaFileObjectsFromPaths(files.filter(file -> file.toString().endsWith(".java")).toList()));
            for (CompilationUnitTree unit : task.parse()) {
                new TreeScanner<Void, Void>() {
                    @Override
                    public Void scan(@Nullable Tree tree, Void unused) {
                        if (tree != null && !hasBraces(tree)) {
                            long position = Trees.instance(task).getSourcePositions().getStartPosition(unit, tree);
                            places.add(unit.getSourceFile().getName() + ":" + unit.getLineMap().getLineNumber(position));
                        }
                        return super.scan(tree, null);
                    }
                }.scan(unit, null);
            }
        }
        return places;
    }

    private static boolean hasBraces(Tree tree) {
        return switch (tree) {
            case IfTree branch -> branch.getThenStatement() instanceof BlockTree && isValidElse(branch.getElseStatement());
            case ForLoopTree loop -> loop.getStatement() instanceof BlockTree;
            case EnhancedForLoopTree loop -> loop.getStatement() instanceof BlockTree;
            case WhileLoopTree loop -> loop.getStatement() instanceof BlockTree;
            case DoWhileLoopTree loop -> loop.getStatement() instanceof BlockTree;
            default -> true;
        };
    }

    private static boolean isValidElse(@Nullable Tree statement) {
        return statement == null || statement instanceof BlockTree || statement instanceof IfTree;
    }
}
