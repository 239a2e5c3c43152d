<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- The rules for main and test sources. The profile "lint" runs them: see docs/internals/gates.md. -->
<module name="Checker">
  <property name="charset" value="UTF-8" />

  <module name="TreeWalker">
    <!-- Determinism -->
    <module name="IllegalToken">
      <property name="id" value="Synchronized" />
      <property name="tokens" value="LITERAL_SYNCHRONIZED" />
      <message key="illegal.token" value="State belongs to a lane: post a task to the lane instead of locking." />
    </module>
    <!-- This check sees only the static fields that are not final, and no name matches the format. -->
    <module name="StaticVariableName">
      <property name="id" value="StaticState" />
      <property name="format" value="^$" />
      <message key="name.invalidPattern" value="Several nodes share one JVM: make {0} final, or keep it in an object of the node." />
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="Sleep" />
      <property name="format" value="\b(Thread|[A-Z]*SECONDS|MINUTES|HOURS|DAYS)\.sleep\b|\bLockSupport\.park(Nanos|Until)\b" />
      <property name="ignoreComments" value="true" />
      <property name="message" value="Do not sleep in a test: use virtual time, or Awaitility in an integration test." />
    </module>

    <!-- Tests that never run -->
    <module name="RegexpSinglelineJava">
      <property name="id" value="TestClassName" />
      <property name="format" value="@([\w.]+\.)?(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate|ArchTest)\b" />
      <property name="ignoreComments" value="true" />
      <property name="message" value="The tests of this class never run: end its name in Test, IT or Contract." />
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="Disabled" />
      <property name="format" value="@([\w.]+\.)?Disabled\b(?!\()|@Disabled\(&quot;\s*&quot;\)" />
      <property name="ignoreComments" value="true" />
      <property name="message" value="Give @Disabled a reason, and say when the test can be enabled again." />
    </module>

    <!-- Style -->
    <module name="MethodLength">
      <property name="max" value="60" />
    </module>
    <module name="ParameterNumber">
      <property name="max" value="7" />
      <property name="tokens" value="METHOD_DEF" />
    </module>
    <module name="AvoidStarImport" />
    <module name="PackageName">
      <property name="format" value="^(?!.*\b(impl|utils?|handlers?)\b)" />
      <message key="name.invalidPattern" value="Name the package {0} after what it does." />
    </module>
    <module name="TodoComment">
      <property name="format" value="\b(TODO|FIXME)\b" />
      <message key="todo.match" value="Do it now, or open an issue." />
    </module>

    <!-- The javadoc of dynamo-api -->
    <module name="MissingJavadocType">
      <property name="scope" value="protected" />
    </module>
    <module name="MissingJavadocMethod">
      <property name="scope" value="protected" />
    </module>
    <module name="JavadocVariable">
      <property name="accessModifiers" value="public, protected" />
    </module>
  </module>

  <!-- FileLength would also count comments, imports and blank lines. -->
  <module name="RegexpSingleline">
    <property name="id" value="LinesOfCode" />
    <property name="format" value="^(?!\s*(/?\*|//|import |package |$))" />
    <property name="maximum" value="500" />
    <property name="message" value="The file has more than 500 lines of code: split it by subject." />
  </module>
  <module name="JavadocPackage" />
  <module name="RegexpSingleline">
    <property name="id" value="NullMarked" />
    <property name="format" value="^@NullMarked" />
    <property name="minimum" value="1" />
    <property name="maximum" value="1" />
    <property name="message" value="Annotate the package with @NullMarked, or NullAway skips it." />
  </module>

  <!-- The files to which a rule does not apply. A dot stands for the path separator of any platform. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="Synchronized" />
    <property name="files" value="^(?!.*dynamo-core.src.main.)|.io.dynamo.internal." />
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="StaticState" />
    <property name="files" value=".src.test.java." />
  </module>
  <!-- forbidden-apis checks the main sources. Only integration tests use the four classes that are named here. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="Sleep" />
    <property name="files" value=".src.main.java.|(IT|\b(CartLoad|MixedLoad|BlackholeProxy|ScriptedApplication))\.java$" />
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="TestClassName" />
    <property name="files" value="(Test|IT|Contract)\.java$" />
  </module>
  <module name="SuppressionSingleFilter">
    <property name="checks" value="MissingJavadoc|JavadocVariable" />
    <property name="files" value="^(?!.*dynamo-api.src.main.)" />
  </module>
  <module name="SuppressionSingleFilter">
    <property name="checks" value="JavadocPackage" />
    <property name="files" value=".src.test.java." />
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="NullMarked" />
    <property name="files" value="(?&lt;!package-info\.java)$" />
  </module>
</module>
