<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- The rules of docs/internals/style.md that need the source text. SyntaxTest has those that need a syntax tree. -->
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
</module>
