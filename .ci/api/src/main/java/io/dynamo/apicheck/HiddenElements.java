package io.dynamo.apicheck;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Finds the types and members whose javadoc has the tag {@code @hidden}, which class files do not record. */
final class HiddenElements {
    private final Set<String> names = new TreeSet<>();
    private final Trees trees;

    private HiddenElements(Trees trees) {
        this.trees = trees;
    }

    /** Returns names such as {@code p.A$B}, {@code p.A#FIELD} and {@code p.A#method(List,int)}. */
    static Set<String> in(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask)
                    compiler.getTask(null, files, null, null, null, files.getJavaFileObjectsFromPaths(sources));
            HiddenElements hidden = new HiddenElements(Trees.instance(task));
            for (CompilationUnitTree unit : task.parse()) {
                for (Tree type : unit.getTypeDecls()) {
                    hidden.visit(unit.getPackageName() + ".", new TreePath(new TreePath(unit), type));
                }
            }
            return hidden.names;
        }
    }

    private void visit(String prefix, TreePath path) {
        if (path.getLeaf() instanceof ClassTree type) {
            String name = prefix + type.getSimpleName();
            addIfHidden(name, path);
            for (Tree member : type.getMembers()) {
                visit(name + (member instanceof ClassTree ? "$" : "#"), new TreePath(path, member));
            }
        } else if (path.getLeaf() instanceof VariableTree field) {
            addIfHidden(prefix + field.getName(), path);
        } else if (path.getLeaf() instanceof MethodTree method) {
            String parameters = method.getParameters().stream()
                    .map(parameter -> parameter.getType().toString().replaceAll("<.*>|@\\w+ |\\w+\\.", ""))
                    .collect(Collectors.joining(",", "(", ")"));
            addIfHidden(prefix + method.getName() + parameters, path);
        }
    }

    private void addIfHidden(String name, TreePath path) {
        String javadoc = trees.getDocComment(path);
        if (javadoc != null && javadoc.lines().anyMatch(line -> line.strip().startsWith("@hidden"))) {
            names.add(name);
        }
    }
}
