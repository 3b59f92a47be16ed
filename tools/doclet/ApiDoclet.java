import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.VariableElement;
import jdk.javadoc.doclet.DocletEnvironment;
import jdk.javadoc.doclet.StandardDoclet;
import jdk.javadoc.internal.tool.DocEnvImpl;

/// The standard doclet, without the members whose signatures name an internal type (ADR 3).
///
/// The standard doclet accepts only the JDK's own class of environments, so `javac` and `javadoc`
/// need `--add-exports jdk.javadoc/jdk.javadoc.internal.tool=ALL-UNNAMED`.
public final class ApiDoclet extends StandardDoclet {
    @Override
    public boolean run(DocletEnvironment environment) {
        DocEnvImpl all = (DocEnvImpl) environment;
        return super.run(
                new DocEnvImpl(all.toolEnv, all.etable) {
                    @Override
                    public boolean isIncluded(Element element) {
                        return isApi(element) && super.isIncluded(element);
                    }

                    @Override
                    public boolean isSelected(Element element) {
                        return isApi(element) && super.isSelected(element);
                    }
                });
    }

    private static boolean isApi(Element element) {
        return !(element instanceof ExecutableElement || element instanceof VariableElement)
                || !element.asType().toString().contains("dev.quorate.internal.");
    }
}
