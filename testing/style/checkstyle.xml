<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- The rules of docs/internals/style.md that need the source text. The lint tier runs them. -->
<module name="Checker">
  <module name="LineLength">
    <property name="fileExtensions" value="java" />
    <property name="max" value="120" />
  </module>

  <module name="FileLength">
    <property name="fileExtensions" value="java" />
    <property name="max" value="1500" />
  </module>

  <module name="RegexpSingleline">
    <property name="format" value="\b(T[O]DO|F[I]XME|X[X]X)\b" />
    <property name="message" value="Finish the work, or file an issue." />
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="(?&lt;![\w.$$}/-])/(work|root|home/\w+)(?![\w-])" />
    <property name="message" value="This path exists on only one machine." />
  </module>

  <module name="SuppressionSingleFilter">
    <property name="id" value="portable" />
    <property name="files" value="^(?!.*src.main.java.dev.balsa.(core|playground).)" />
  </module>
  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="70" />
    </module>
    <module name="MissingJavadocPackage" />
    <!-- An import for a comment suggests a dependency, or even a cycle, that the code does not have. -->
    <module name="UnusedImports">
      <property name="processJavadoc" value="false" />
      <message key="import.unused" value="No code uses {0}. In Javadoc, qualify the name, or use @code if its package depends on this one." />
    </module>
    <!-- In a browser there are no threads, and TeaVM throws other exceptions and prints other floating-point text. -->
    <module name="IllegalToken">
      <property name="id" value="portable" />
      <property name="tokens" value="LITERAL_CATCH, LITERAL_SYNCHRONIZED, LITERAL_VOLATILE, LITERAL_DOUBLE, LITERAL_FLOAT, NUM_DOUBLE, NUM_FLOAT" />
    </module>
  </module>
</module>
