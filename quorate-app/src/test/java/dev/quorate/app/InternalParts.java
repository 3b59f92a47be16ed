package dev.quorate.app;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// The classes and members that the sources of a release mark `@hidden` or `@Deprecated`. The next
/// release may remove or change them.
final class InternalParts {
    /// The name of a constructor.
    static final String CONSTRUCTOR = "<init>";

    /// The number of parameters of a field.
    static final int FIELD = -1;

    /// Overloads with equally many parameters are internal only if all are.
    private final Map<String, Boolean> isInternal = new HashMap<>();

    /// Parses the sources.
    InternalParts(List<Path> sources) throws IOException {
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files =
                javac.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task =
                    (JavacTask)
                            javac.getTask(
                                    null,
                                    files,
                                    null,
                                    List.of("-proc:none"),
                                    null,
                                    files.getJavaFileObjectsFromPaths(sources));
            for (CompilationUnitTree unit : task.parse()) {
                for (Tree type : unit.getTypeDecls()) {
                    if (type instanceof ClassTree declared) {
                        add(
                                Trees.instance(task),
                                new TreePath(new TreePath(unit), type),
                                unit.getPackageName() + "." + declared.getSimpleName());
                    }
                }
            }
        }
    }

    /// @param type a binary name
    boolean hasClass(String type) {
        int nested = type.lastIndexOf('$');
        return isInternal.getOrDefault(type, false)
                || (nested >= 0 && hasClass(type.substring(0, nested)));
    }

    boolean hasMember(String type, String name, int parameters) {
        return isInternal.getOrDefault(key(type, name, parameters), false);
    }

    private void add(Trees trees, TreePath path, String name) {
        ClassTree type = (ClassTree) path.getLeaf();
        isInternal.put(name, isMarked(trees, path, type.getModifiers()));
        for (Tree member : type.getMembers()) {
            TreePath inner = new TreePath(path, member);
            switch (member) {
                case ClassTree nested -> add(trees, inner, name + "$" + nested.getSimpleName());
                case MethodTree method ->
                        isInternal.merge(
                                key(name, method.getName(), method.getParameters().size()),
                                isMarked(trees, inner, method.getModifiers()),
                                Boolean::logicalAnd);
                case VariableTree field ->
                        isInternal.put(
                                key(name, field.getName(), FIELD),
                                isMarked(trees, inner, field.getModifiers()));
                default -> {}
            }
        }
    }

    private static String key(String type, CharSequence name, int parameters) {
        return type + "#" + name + "/" + parameters;
    }

    private static boolean isMarked(Trees trees, TreePath path, ModifiersTree modifiers) {
        String comment = trees.getDocComment(path);
        return (comment != null && comment.lines().anyMatch(line -> line.strip().equals("@hidden")))
                || modifiers.getAnnotations().stream()
                        .anyMatch(one -> one.getAnnotationType().toString().equals("Deprecated"));
    }
}
